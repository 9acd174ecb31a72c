<configuration>
	<appender name="console" class="ch.qos.logback.core.ConsoleAppender">
		<target>System.err</target>
		<encoder>
			<pattern>%d{HH:mm:ss.SSS} %level %logger{20} - %msg%n</pattern>
		</encoder>
	</appender>
	<!-- Some forms lock inside a transaction on purpose. -->
	<logger name="io.github.redlock.latelock" level="ERROR"/>
	<root level="WARN">
		<appender-ref ref="console"/>
	</root>
</configuration>
