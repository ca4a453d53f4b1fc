<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <logger name="org.apache.ratis" level="ERROR"/>
  <!-- One line and stack trace per request that fails because its server was stopped. -->
  <logger name="org.apache.ratis.client" level="OFF"/>
  <root level="WARN"><appender-ref ref="OUT"/></root>
</configuration>
