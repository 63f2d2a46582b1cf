<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<module name="com.puppycrawl.tools.checkstyle.Checker">
	<property name="localeLanguage" value="en"/>
	<module name="io.spring.javaformat.checkstyle.SpringChecks">
		<property name="headerType" value="apache2"/>
		<property name="headerCopyrightPattern" value="2026"/>
	</module>
	<!-- No authors, and no tags that repeat the signature. Checks with other options would parse every file again. -->
	<module name="SuppressionSingleFilter">
		<property name="checks" value="JavadocType"/>
		<property name="message" value="missing @author tag"/>
	</module>
	<module name="SuppressionSingleFilter">
		<property name="checks" value="JavadocMethod"/>
		<property name="message" value="Expected @param tag|@return tag should be present"/>
	</module>
</module>
