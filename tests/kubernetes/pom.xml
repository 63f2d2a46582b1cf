<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
		xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>

	<parent>
		<groupId>io.github.redlock</groupId>
		<artifactId>redlock-spring-boot</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>

	<artifactId>redlock-kubernetes-tests</artifactId>
	<name>Redlock for Spring Boot: tests of the deployment</name>
	<description>The manifests of deploy/kubernetes, checked against the API's types and run as processes</description>

	<properties>
		<test.long>true</test.long>
		<kubernetes-client.version>28.0.0</kubernetes-client.version>
	</properties>

	<dependencies>
		<!-- what the sample needs; its classes are taken from where they are compiled to, since its jar is an executable one -->
		<dependency>
			<groupId>io.github.redlock</groupId>
			<artifactId>sample-app</artifactId>
			<version>${project.version}</version>
			<type>pom</type>
		</dependency>

		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.kubernetes</groupId>
			<artifactId>client-java-api</artifactId>
			<version>${kubernetes-client.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.netty</groupId>
			<artifactId>netty-pkitesting</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-dependency-plugin</artifactId>
				<executions>
					<execution>
						<!-- for the sample's processes -->
						<phase>generate-test-resources</phase>
						<goals>
							<goal>build-classpath</goal>
						</goals>
						<configuration>
							<includeScope>runtime</includeScope>
							<includeTypes>jar</includeTypes>
							<outputFile>${project.build.directory}/shop.classpath</outputFile>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

</project>
