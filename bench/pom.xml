<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-bench</artifactId>
  <properties>
    <test.jit.level>4</test.jit.level>
    <slow.tests>BenchmarksTest</slow.tests>
  </properties>
  <dependencies>
    <!-- The GuardedBy check reads the annotations of all that the code calls, and Vert.x does not bring its own. -->
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-codegen-api</artifactId><version>${vertx.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-dist</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- JMH writes its harness as source code while the benchmarks compile. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <proc>full</proc>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration><proc>none</proc></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
