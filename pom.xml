<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" child.project.url.inherit.append.path="false"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>Raft-centric replication of a write-ahead log, on Apache Ratis</description>
  <url>${quorate.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer><name>The Quorate project</name><url>${quorate.url}</url></developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <connection>scm:git:${quorate.url}.git</connection>
    <url>${quorate.url}</url>
  </scm>

  <!-- In the direction of dependency: a module may use those above it, never those below. -->
  <modules>
    <module>config/bom</module>
    <module>topology</module>
    <module>wal</module>
    <module>paxos</module>
    <module>gossip</module>
    <module>archive-s3</module>
    <module>state-machine/client</module>
    <module>state-machine/store</module>
    <module>state-machine/tables</module>
    <module>state-machine/shard</module>
    <module>state-machine/raft</module>
    <module>state-machine/cluster</module>
    <module>state-machine/node</module>
    <module>failover/procedure</module>
    <module>failover/backup</module>
    <module>failover/operations</module>
    <module>failover</module>
    <module>server</module>
    <module>cli</module>
    <module>bench</module>
    <module>bench/comparison</module>
    <module>tests/kit</module>
    <module>tests</module>
  </modules>

  <properties>
    <!-- The version, in its one place. The build reports it even if -Drevision gives the artifacts another one. -->
    <quorate.release>0.10.0</quorate.release>
    <revision>${quorate.release}</revision>
    <!-- The project's home, which Maven Central requires. Whoever publishes a release passes the real one. -->
    <quorate.url>https://quorate.example</quorate.url>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <!-- docs/internals/ratis.md says what to check before this changes. -->
    <ratis.version>3.3.1</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- Only for the libraries of tests, and for the clients that tests generate. -->
    <jackson2.version>2.23.1</jackson2.version>
    <openapi-generator.version>7.27.0</openapi-generator.version>
    <jakarta-annotation.version>3.0.0</jakarta-annotation.version>
    <picocli.version>4.7.7</picocli.version>
    <metrics.version>4.2.40</metrics.version>
    <micrometer.version>1.18.1</micrometer.version>
    <simpleclient.version>0.16.0</simpleclient.version>
    <jetty.version>12.1.16</jetty.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <opentelemetry-proto.version>1.12.0-alpha</opentelemetry-proto.version>
    <nimbus.version>11.0</nimbus.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <conscrypt.version>2.10.0</conscrypt.version>
    <selenium.version>4.55.0</selenium.version>
    <awssdk.version>2.61.10</awssdk.version>
    <s3proxy.version>4.4.0</s3proxy.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <swagger.version>2.2.56</swagger.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <ycsb.version>0.17.0</ycsb.version>
    <junit.version>6.1.3</junit.version>
    <!-- 1.9.3 is the last release before the licence notice changed. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jmh.version>1.37</jmh.version>
    <ozone.version>2.2.2</ozone.version>
    <hadoop.version>3.5.0</hadoop.version>
    <fdb.version>7.4.1</fdb.version>
    <archunit.version>1.5.1</archunit.version>
    <errorprone.version>2.54.0</errorprone.version>
    <awaitility.version>4.4.1</awaitility.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <postgresql.version>42.7.15</postgresql.version>
    <assertj.version>3.27.7</assertj.version>
    <japicmp.version>1.1.0</japicmp.version>
    <!-- What users' projects impose on Quorate in ForeignClassPathsTest. -->
    <foreign.boot.oldest.version>3.5.0</foreign.boot.oldest.version>
    <!-- What Jackson needs, and the oldest Spring Boot's BOM lacks. -->
    <foreign.annotations.version>2.23</foreign.annotations.version>
    <foreign.boot.version>4.2.1</foreign.boot.version>
    <foreign.ratis.version>3.2.2</foreign.ratis.version>
    <checkstyle.version>14.6.0</checkstyle.version>
    <!-- Tests left out of a plain build: the long suites, which the profiles below turn on. -->
    <excludedTags>integration | release | chaos | jmh</excludedTags>
    <includedTags/>
    <!-- Short tests do not get back what the optimising compiler takes of the processors; the long suites have it. -->
    <test.compiler.level>1</test.compiler.level>
    <!-- Tests run blocking steps side by side in the common pool, which would have one thread on two cores. -->
    <test.common.pool>-Djava.util.concurrent.ForkJoinPool.common.parallelism=32</test.common.pool>
    <test.jvm.args>${test.common.pool} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx1g -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:ReservedCodeCacheSize=160m -XX:TieredStopAtLevel=${test.compiler.level}</test.jvm.args>
    <!-- JVMs that run a module's tests side by side. -->
    <test.jvms>2</test.jvms>
    <!-- A module's tests fail after this time, so that one which hangs is named. The long suites have more. -->
    <test.seconds>1800</test.seconds>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-topology</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-wal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-paxos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-archive-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tables</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-shard</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-state-machine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-procedure</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-failover</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench-comparison</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tests</artifactId><version>${project.version}</version></dependency>
      <!-- The fixtures that tests share. A module names them in its profile "fixtures", because a build that compiles no tests has none. -->
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-wal</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>

      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson2.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>${opentelemetry-proto.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${awssdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-alpn-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-alpn-java-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty.http2</groupId><artifactId>jetty-http2-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_hotspot</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_common</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.conscrypt</groupId><artifactId>conscrypt-openjdk-uber</artifactId><version>${conscrypt.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>site.ycsb</groupId><artifactId>core</artifactId><version>${ycsb.version}</version></dependency>

      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.apache.ozone</groupId><artifactId>hdds-erasurecode</artifactId><version>${ozone.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.apache.ozone</groupId><artifactId>hdds-common</artifactId><version>${ozone.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-common</artifactId><version>${hadoop.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.foundationdb</groupId><artifactId>fdb-java</artifactId><version>${fdb.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>
      <!-- Ratis' shaded gRPC names these annotations and does not bring them: for the compiler alone. -->
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <!-- Lints every build that compiles the tests. The launcher's build does not, and so it need not download Checkstyle. -->
    <profile>
      <id>lint</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <executions>
              <execution>
                <id>lint</id>
                <phase>validate</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- What is handed to users: the sources jars, and the distribution. The launcher's build skips both with -Ddist.skip. -->
    <profile>
      <id>dist</id>
      <activation><property><name>!dist.skip</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The Javadoc jars of the stable API, which are too slow for every build: mvn -B -DskipTests -Pjavadoc package -->
    <profile>
      <id>javadoc</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>stable-sources</id>
                <phase>prepare-package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <exec executable="${java.home}/bin/java" failonerror="true">
                      <arg value="-XX:TieredStopAtLevel=1"/>
                      <arg file="${maven.multiModuleProjectDirectory}/config/javadoc/StableSources.java"/>
                      <arg file="${project.build.sourceDirectory}"/>
                      <arg file="${project.build.directory}/stable-sources"/>
                      <arg file="${project.build.directory}/reports/apidocs"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>${project.build.directory}/stable-sources</sourcepath>
              <outputDirectory>${project.build.directory}/reports</outputDirectory>
              <!-- The module's internal types come from its jar, on the class path. -->
              <legacyMode>true</legacyMode>
              <additionalDependencies>
                <additionalDependency>
                  <groupId>${project.groupId}</groupId><artifactId>${project.artifactId}</artifactId><version>${project.version}</version>
                </additionalDependency>
              </additionalDependencies>
              <doclint>all,-missing</doclint>
              <overview>${maven.multiModuleProjectDirectory}/config/javadoc/overview.html</overview>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <use>false</use>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
            </configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The cluster tests that a plain build leaves out: mvn -B verify -Pintegration -->
    <profile>
      <id>integration</id>
      <properties>
        <includedTags>integration</includedTags>
        <test.seconds>7200</test.seconds>
        <test.jvms>3</test.jvms>
        <checkstyle.skip>true</checkstyle.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <excludedTags>release | chaos | jmh</excludedTags>
      </properties>
    </profile>
    <!-- Earlier releases, Maven runs, other programs, the browser, and the demonstrations and benchmarks: mvn -B verify -Prelease -->
    <profile>
      <id>release</id>
      <modules><module>bench/peers</module></modules>
      <properties>
        <includedTags>release</includedTags>
        <test.seconds>7200</test.seconds>
        <checkstyle.skip>true</checkstyle.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <excludedTags>chaos | jmh</excludedTags>
      </properties>
    </profile>
    <!-- The SOFAJRaft server of quorate bench compare: mvn -Ppeers -pl bench/peers compile -->
    <profile>
      <id>peers</id>
      <modules><module>bench/peers</module></modules>
    </profile>
    <!-- Real processes, kills, pauses, partitions, power loss: mvn -B verify -Pchaos. Minutes to hours; parts need root. -->
    <profile>
      <id>chaos</id>
      <properties>
        <includedTags>chaos</includedTags>
        <test.seconds>0</test.seconds>
        <test.jvms>1</test.jvms>
        <excludedTags>endurance</excludedTags>
        <test.compiler.level>4</test.compiler.level>
      </properties>
    </profile>
    <!-- An hour of routine faults on gigabytes of state: mvn -B test -Pendurance -->
    <profile>
      <id>endurance</id>
      <properties>
        <includedTags>endurance</includedTags>
        <test.seconds>0</test.seconds>
        <checkstyle.skip>true</checkstyle.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <excludedTags/>
        <test.compiler.level>4</test.compiler.level>
      </properties>
    </profile>
    <!-- The fault tests that matter most; the module tests says how long each runs. It needs root. -->
    <profile>
      <id>faults</id>
      <properties>
        <includedTags>faults</includedTags>
        <test.seconds>7200</test.seconds>
        <checkstyle.skip>true</checkstyle.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <excludedTags/>
      </properties>
    </profile>
    <!-- Time and memory of single operations, and speed of the codec: mvn -B verify -Pjmh -pl wal -am -->
    <profile>
      <id>jmh</id>
      <properties>
        <includedTags>jmh</includedTags>
        <test.seconds>0</test.seconds>
        <test.jvms>1</test.jvms>
        <excludedTags/>
        <test.compiler.level>4</test.compiler.level>
      </properties>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>versions</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>format</id>
            <phase>validate</phase>
            <goals><goal>check</goal></goals>
          </execution>
        </executions>
      </plugin>
      <!-- Whoever passes a jar on must pass the licence on with it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>licence</id>
            <phase>process-resources</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
              <resources>
                <resource><directory>${maven.multiModuleProjectDirectory}</directory><includes><include>LICENSE</include></includes></resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Users get poms without a parent or a variable. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution><id>flatten</id><phase>prepare-package</phase><goals><goal>flatten</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration>
            <archive><manifestEntries><Automatic-Module-Name>${module.name}</Automatic-Module-Name></manifestEntries></archive>
          </configuration>
        </plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <!-- The examples are projects of their own, which the root checks. -->
              <includes><include>src/*/java/**/*.java</include><include>examples/*/src/**/*.java</include></includes>
              <!-- It also removes unused imports. -->
              <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-checkstyle-plugin</artifactId>
          <version>3.6.0</version>
          <dependencies>
            <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
          </dependencies>
          <configuration>
            <configLocation>${maven.multiModuleProjectDirectory}/config/checkstyle/checkstyle.xml</configLocation>
            <propertiesLocation>${maven.multiModuleProjectDirectory}/config/checkstyle/released.properties</propertiesLocation>
            <includeTestSourceDirectory>true</includeTestSourceDirectory>
            <sourceDirectories>
              <directory>${project.build.sourceDirectory}</directory>
              <directory>${project.basedir}/examples</directory>
            </sourceDirectories>
            <testSourceDirectories><directory>${project.build.testSourceDirectory}</directory></testSourceDirectories>
            <includeResources>false</includeResources>
            <includeTestResources>false</includeTestResources>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all</arg>
              <arg>-Werror</arg>
            </compilerArgs>
            <!-- Beside JMH's processor, each annotation of JUnit would be one that no processor claims. Tests cover deprecated methods, too. -->
            <testCompilerArgument>-Xlint:-processing,-deprecation</testCompilerArgument>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <groups>${includedTags}</groups>
            <excludedGroups>${excludedTags}</excludedGroups>
            <argLine>${test.jvm.args}</argLine>
            <forkCount>${test.jvms}</forkCount>
            <forkedProcessTimeoutInSeconds>${test.seconds}</forkedProcessTimeoutInSeconds>
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <!-- No test, and no process that a test starts, asks a cloud's instance metadata service for credentials or a region. -->
            <environmentVariables>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            </environmentVariables>
            <systemPropertyVariables>
              <aws.disableEc2Metadata>true</aws.disableEc2Metadata>
              <jqwik.database>${project.build.directory}/jqwik-database-${surefire.forkNumber}</jqwik.database>
              <jqwik.reporting.onlyfailures>true</jqwik.reporting.onlyfailures>
              <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
