<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %msg%n</pattern></encoder>
  </appender>
  <logger name="io.grpc" level="OFF"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
