<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-scheduler</artifactId>
  <properties>
    <test.jit.level>4</test.jit.level>
    <forkCount>2</forkCount>
    <slow.tests>NoStarvationPropertyTest, PreemptionPropertyTest, ReclaimRuleTest</slow.tests>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-model</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>

</project>
