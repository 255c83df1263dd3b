<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-gateway</artifactId>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-server</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-client</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>
</project>
