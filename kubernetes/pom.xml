<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-kubernetes</artifactId>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-server</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-agent</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>
</project>
