<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-dist</artifactId>
  <properties>
    <forkCount>2</forkCount>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-cli</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-server</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-gateway</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-kubernetes</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-agent</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-simulator</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-chaos</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
    <dependency><groupId>com.google.jimfs</groupId><artifactId>jimfs</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- Playwright is a large download, which a build without tests does not need. -->
      <id>browser</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
