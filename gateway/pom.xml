<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-gateway</artifactId>
  <dependencies>
    <!-- The GuardedBy check reads the annotations of all that the code calls, and Vert.x does not bring its own. -->
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-codegen-api</artifactId><version>${vertx.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-server</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-client</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>
</project>
