<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-agent</artifactId>
  <properties>
    <!-- These tests mostly wait for processes and leases. -->
    <forkCount>2</forkCount>
    <slow.tests>AgentCrashLoopTest, AgentDiskTest, AgentProcessTest, AgentSurvivalTest, GracePeriodTest,
      HungWorkerTest, LeaseGuardTest, PowerLossTest</slow.tests>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-spec</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-protocol</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-trust</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <!-- With epoll, gRPC sets TCP_USER_TIMEOUT. Other platforms fall back to NIO. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>../python</directory>
        <targetPath>io/stoker/agent/workdir/python</targetPath>
        <includes><include>job_import.py</include><include>stoker/**/*.py</include></includes>
      </resource>
    </resources>
  </build>
</project>
