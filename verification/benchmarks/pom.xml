<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.github.redlock</groupId>
		<artifactId>redlock-parent</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>

	<artifactId>redlock-benchmarks</artifactId>
	<name>Redlock for Spring Boot: benchmarks</name>
	<description>Benchmarks that compare Redlock with other lock libraries on real Redis servers. Not published.</description>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
		<maven.install.skip>true</maven.install.skip>
		<jmh.version>1.37</jmh.version>
		<redisson.version>4.7.0</redisson.version>
		<shedlock.version>7.10.1</shedlock.version>
		<!-- Comma-separated benchmarks to run, or empty to run all. See CONTRIBUTING.md. -->
		<benchmarks.only/>
		<benchmarks.rounds>3</benchmarks.rounds>
		<!-- Microseconds added to each round trip, and the appendfsync policy or "off". -->
		<benchmarks.rtt>500</benchmarks.rtt>
		<benchmarks.fsync>always</benchmarks.fsync>
		<benchmarks.skip>false</benchmarks.skip>
		<!-- The Java executable that runs the benchmarks. -->
		<benchmarks.java>${java.home}/bin/java</benchmarks.java>
	</properties>

	<dependencies>
		<dependency>
			<groupId>io.github.redlock</groupId>
			<artifactId>redlock-spring-boot-starter</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-logging</artifactId>
		</dependency>
		<dependency>
			<groupId>org.openjdk.jmh</groupId>
			<artifactId>jmh-core</artifactId>
			<version>${jmh.version}</version>
		</dependency>
		<dependency>
			<groupId>org.signal</groupId>
			<artifactId>embedded-redis</artifactId>
			<exclusions>
				<exclusion>
					<groupId>com.google.errorprone</groupId>
					<artifactId>error_prone_annotations</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>io.micrometer</groupId>
			<artifactId>micrometer-registry-prometheus</artifactId>
		</dependency>
		<dependency>
			<groupId>io.lettuce</groupId>
			<artifactId>lettuce-core</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.integration</groupId>
			<artifactId>spring-integration-redis</artifactId>
		</dependency>
		<dependency>
			<groupId>org.redisson</groupId>
			<artifactId>redisson</artifactId>
			<version>${redisson.version}</version>
		</dependency>
		<dependency>
			<groupId>net.javacrumbs.shedlock</groupId>
			<artifactId>shedlock-provider-redis-spring</artifactId>
			<version>${shedlock.version}</version>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-compiler-plugin</artifactId>
				<configuration>
					<annotationProcessorPaths combine.children="append">
						<path>
							<groupId>org.openjdk.jmh</groupId>
							<artifactId>jmh-generator-annprocess</artifactId>
							<version>${jmh.version}</version>
						</path>
					</annotationProcessorPaths>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.codehaus.mojo</groupId>
				<artifactId>exec-maven-plugin</artifactId>
				<version>3.6.2</version>
				<executions>
					<execution>
						<id>run</id>
						<phase>verify</phase>
						<goals>
							<goal>exec</goal>
						</goals>
						<configuration>
							<skip>${benchmarks.skip}</skip>
							<executable>${benchmarks.java}</executable>
							<arguments>
								<argument>-Dbenchmarks.rtt=${benchmarks.rtt}</argument>
								<argument>-Dbenchmarks.fsync=${benchmarks.fsync}</argument>
								<argument>-classpath</argument>
								<classpath/>
								<argument>io.github.redlock.benchmarks.Benchmarks</argument>
								<argument>${project.build.directory}/benchmarks</argument>
								<argument>${benchmarks.rounds}</argument>
								<argument>${benchmarks.only}</argument>
							</arguments>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>
</project>
