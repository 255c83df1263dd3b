<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-simulator</artifactId>
  <properties>
    <test.jit.level>4</test.jit.level>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-spec</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-control</artifactId></dependency>
    <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>com.esotericsoftware</groupId><artifactId>kryo</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>

</project>
