<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.stoker</groupId><artifactId>stoker-parent</artifactId><version>${revision}</version></parent>
  <artifactId>stoker-raft</artifactId>
  <properties>
    <!-- These tests mostly wait: for elections, and up to a second for each journal that closes. -->
    <forkCount>3</forkCount>
    <slow.tests>BackupTest, DamagedJournalTest, ElectionTimeoutTest, FirstReleaseTest, GuardedMembersTest, JournalReplayTest,
      KilledJournalTest, LaggardTest, LeadConfirmationTest, MembershipTest, RatisJournalTest,
      RollingUpgradeTest</slow.tests>
  </properties>
  <dependencies>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-model</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-protocol</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-trust</artifactId></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-control</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId></dependency>
  </dependencies>
</project>
