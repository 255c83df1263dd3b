<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-server</artifactId>
  <properties>
    <!-- These tests mostly wait for sockets and heartbeats. -->
    <forkCount>2</forkCount>
    <slow.tests>ControllerProcessTest, HttpLimitsTest, RelayTest, RotationTest, StreamTest</slow.tests>
  </properties>
  <dependencies>
    <!-- The GuardedBy check reads the annotations of all that the code calls, and Vert.x does not bring its own. -->
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-codegen-api</artifactId><version>${vertx.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-api</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-spec</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-control</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-protocol</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-raft</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <!-- With epoll, gRPC sets TCP_USER_TIMEOUT. Other platforms fall back to NIO. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <!-- The compiler reads the driver's annotations, which the driver itself needs only at run time. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>lit</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>chart.js</artifactId></dependency>
    <dependency><groupId>org.webjars</groupId><artifactId>swagger-ui</artifactId></dependency>
    <dependency><groupId>org.webjars</groupId><artifactId>redoc</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>

</project>
