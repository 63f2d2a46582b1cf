<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE aspectj PUBLIC "-//AspectJ//DTD//EN" "https://www.eclipse.org/aspectj/dtd/aspectj.dtd">
<aspectj>
	<aspects>
		<aspect name="io.github.redlock.woven.Audit"/>
		<aspect name="io.github.redlock.woven.Remote$Other"/>
	</aspects>
	<weaver>
		<include within="io.github.redlock.woven..*"/>
	</weaver>
</aspectj>
