<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-chaos</artifactId>
  <properties>
    <test.jit.level>4</test.jit.level>
    <slow.tests>BugBankTest,WorldTest,ScriptsTest</slow.tests>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-simulator</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-agent</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>

</project>
