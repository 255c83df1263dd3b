<?xml version="1.0" encoding="UTF-8"?>
<!-- Modules stand in the order of the floors. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.stoker</groupId>
  <artifactId>stoker-parent</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>stoker</name>
  <description>A GPU cluster orchestrator whose production brain is also its simulator</description>
  <licenses>
    <license><name>Apache-2.0</name></license>
  </licenses>

  <modules>
    <module>tests/testing</module>
    <module>model</module>
    <module>api</module>
    <module>spec</module>
    <module>client</module>
    <module>scheduler</module>
    <module>protocol</module>
    <module>trust</module>
    <module>control</module>
    <module>raft</module>
    <module>agent</module>
    <module>simulator</module>
    <module>server</module>
    <module>chaos</module>
    <module>cli</module>
    <module>gateway</module>
    <module>kubernetes</module>
    <module>dist</module>
    <module>bench</module>
    <module>tests/rules</module>
  </modules>

  <properties>
    <!-- Stoker's version. -->
    <revision>0.6.0</revision>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <argLine/>
    <!-- Most tests are over before the optimising compiler would pay. Modules whose tests compute for long say 4. -->
    <test.jit.level>1</test.jit.level>
    <!-- Test classes of a module that run with the integration tests, so that `mvn test` stays quick. -->
    <slow.tests>NoSuchTest</slow.tests>
    <excluded.tags>system,large</excluded.tags>
    <test.flags>"@${maven.multiModuleProjectDirectory}/tests/testing/jvm.args" -XX:TieredStopAtLevel=${test.jit.level}</test.flags>

    <vertx.version>5.2.5</vertx.version>
    <!-- One Netty for HTTP and gRPC. It has frequent advisories: raise it often. -->
    <netty.version>4.2.22.Final</netty.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <ratis.version>3.3.1</ratis.version>
    <fabric8.version>8.0.0</fabric8.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson3.version>3.3.1</jackson3.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <nimbus.version>11.0</nimbus.version>
    <prometheus.version>1.10.0</prometheus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <commons-io.version>2.22.0</commons-io.version>
    <jgit.version>8.0.0.202612020050-r</jgit.version>
    <re2j.version>1.9</re2j.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <postgresql.version>42.7.15</postgresql.version>
    <flyway.version>13.15.0</flyway.version>
    <awssdk.version>2.61.10</awssdk.version>
    <zstd.version>1.6.0-3</zstd.version>
    <kryo.version>5.7.1</kryo.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <playwright.version>1.66.1</playwright.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.54.0</errorprone.version>
    <recordbuilder.version>53</recordbuilder.version>
    <nullaway.version>0.14.4</nullaway.version>
    <checkstyle.version>14.6.0</checkstyle.version>
    <formatter.version>2.0.0</formatter.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-spec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-scheduler</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-trust</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-control</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-agent</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-simulator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-chaos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-kubernetes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-dist</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.stoker</groupId><artifactId>stoker-testing</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version>
        <!-- A second Jackson, for the JSON types of Vert.x, which Stoker does not use. -->
        <exclusions><exclusion><groupId>tools.jackson.core</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Stoker reads objects as JSON, and so needs none of the other API groups' classes: they take 10 MiB. -->
      <dependency>
        <groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId><version>${fabric8.version}</version>
        <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${fabric8.version}</version>
        <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- 3 MiB of Google's own messages, which only gRPC's rich error model needs. -->
      <dependency>
        <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version>
        <exclusions><exclusion><groupId>com.google.api.grpc</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.23</version></dependency>
      <!-- The Jackson of Flyway and Fabric8. -->
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson3.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <!-- gRPC brings an older one, which has CVE-2026-102554. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-android</version></dependency>
      <!-- Two of the libraries above ask for different ones. -->
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency>
        <groupId>org.eclipse.jgit</groupId><artifactId>org.eclipse.jgit</artifactId><version>${jgit.version}</version>
        <!-- Only its reader of ignore files is used. -->
        <exclusions>
          <exclusion><groupId>com.googlecode.javaewah</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>commons-codec</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>4.5.0</version></dependency>
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><version>${flyway.version}</version></dependency>
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><version>${flyway.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version>
        <!-- Requests go through the JDK's HTTP client. -->
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>com.esotericsoftware</groupId><artifactId>kryo</artifactId><version>${kryo.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>lit</artifactId><version>3.3.2</version></dependency>
      <!-- The dashboard's import map names these versions. -->
      <dependency><groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>3.3.2</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>lit-element</artifactId><version>4.2.2</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>lit__reactive-element</artifactId><version>2.1.2</version></dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId><artifactId>chart.js</artifactId><version>4.6.4</version>
        <!-- The dashboard loads the bundle, which contains its dependencies. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.webjars</groupId><artifactId>swagger-ui</artifactId><version>5.36.0</version></dependency>
      <dependency><groupId>org.webjars</groupId><artifactId>redoc</artifactId><version>2.5.1</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency>
        <groupId>com.google.jimfs</groupId><artifactId>jimfs</artifactId><version>1.3.2</version>
        <!-- gRPC brings Guava. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>3.0.9</version>
        <exclusions><exclusion><groupId>tools.jackson.dataformat</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>${playwright.version}</version></dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>4.11.3</version>
        <!-- Only its axe.min.js is used. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><version>${recordbuilder.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions>
            <execution>
              <!-- For ./stoker. -->
              <id>runtime</id>
              <configuration><includeScope>runtime</includeScope><outputFile>target/classpath.txt</outputFile></configuration>
            </execution>
            <execution>
              <!-- For .ci/junit. -->
              <id>test</id>
              <configuration><outputFile>target/test-classpath.txt</outputFile></configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <!-- Run by .ci/lint, which names the files. -->
          <artifactId>maven-checkstyle-plugin</artifactId><version>3.6.0</version>
          <dependencies>
            <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
          </dependencies>
          <configuration>
            <configLocation>.ci/checkstyle.xml</configLocation>
            <sourceDirectories><directory>${project.basedir}</directory></sourceDirectories>
            <includeResources>false</includeResources>
            <includeTestResources>false</includeTestResources>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <java>
              <includes><include>src/main/java/**/*.java</include><include>src/test/java/**/*.java</include></includes>
              <googleJavaFormat><version>${formatter.version}</version><style>AOSP</style></googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>25</version><message>Stoker needs JDK 25. ./mvnw finds or installs it.</message></requireJavaVersion>
                <requireMavenVersion><version>3.10</version><message>Stoker needs Maven 3.10. ./mvnw installs it.</message></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <annotationProcessorPaths>
            <path><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-processor</artifactId><version>${recordbuilder.version}</version></path>
          </annotationProcessorPaths>
          <compilerArgs>
            <arg>-Xlint:all,-path,-processing,-serial,-classfile,-requires-automatic,-restricted,-missing-explicit-ctor,-exports</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution><id>default-testCompile</id><configuration><proc>none</proc></configuration></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>@{argLine} ${test.flags}</argLine>
          <useModulePath>false</useModulePath>
          <trimStackTrace>true</trimStackTrace>
          <excludes><exclude>**/*$*</exclude><exclude>${slow.tests}</exclude></excludes>
          <excludedGroups>${excluded.tags}</excludedGroups>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>@{argLine} ${test.flags}</argLine>
          <useModulePath>false</useModulePath>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <includes><include>*IT</include><include>${slow.tests}</include></includes>
          <excludedGroups>${excluded.tags}</excludedGroups>
        </configuration>
        <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <!-- An installed POM must name its version, not the property. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.10.2</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions><execution><phase>verify</phase><goals><goal>flatten</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The tests of ./verify: few seeds, and none that is @Slow. -->
      <id>quick</id>
      <activation><property><name>stoker.quick</name><value>true</value></property></activation>
      <properties><excluded.tags>system,large,slow</excluded.tags></properties>
    </profile>
    <profile>
      <!-- Only the tests with the tag `system`, one class at a time: gangs of different clusters use the same ports. -->
      <id>system</id>
      <build>
        <plugins>
          <plugin><artifactId>maven-surefire-plugin</artifactId><configuration><skipTests>true</skipTests></configuration></plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes><include>*IT</include><include>*Test</include></includes>
              <groups>system</groups>
              <excludedGroups combine.self="override"/>
              <forkCount>1</forkCount>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- On request only: counting slows the tests down, and nothing is decided by it. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><version>0.8.16</version>
            <executions>
              <execution><goals><goal>prepare-agent</goal></goals></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For a release: also writes the list of all parts that are shipped, target/bom.json (CycloneDX). -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
            <configuration>
              <projectType>application</projectType>
              <includeTestScope>false</includeTestScope>
              <includeProvidedScope>false</includeProvidedScope>
              <excludeArtifactId><id>stoker-testing</id></excludeArtifactId>
              <outputFormat>json</outputFormat>
            </configuration>
            <executions><execution><phase>package</phase><goals><goal>makeAggregateBom</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Null checking and Error Prone. Leave out for a quick inner loop with -Dfast. -->
      <id>nullcheck</id>
      <activation><property><name>!fast</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <proc>full</proc>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- one line: a plugin argument ends at a line break. Only these two checks are worth failing a build for. -->
                <arg>-Xplugin:ErrorProne -XepDisableAllChecks -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.* -XepOpt:NullAway:AnnotatedPackages=io.stoker -XepOpt:NullAway:UnannotatedSubPackages=io.stoker.protocol.proto -XepOpt:NullAway:JSpecifyMode=true -Xep:NullAway:ERROR -Xep:GuardedBy:ERROR</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.self="override"><arg>-Xlint:all,-path,-processing,-serial,-classfile,-requires-automatic,-restricted,-missing-explicit-ctor,-exports</arg><arg>-Werror</arg></compilerArgs>
                  <annotationProcessorPaths combine.self="override"/>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
