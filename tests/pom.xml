<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>quorate-suites</artifactId>
  <name>Quorate suites</name>
  <description>The tests of the whole project: clusters, simulations, chaos on real processes, and the test kit</description>

  <properties>
    <!-- This module has only tests, so nothing of it is published. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- Clusters mostly wait: for elections, deadlines, restarts. -->
    <test.jvms>4</test.jvms>
  </properties>

  <profiles>
    <profile>
      <id>fixtures</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><type>test-jar</type></dependency>
      </dependencies>
    </profile>
    <!-- What disturbs the machine runs alone. -->
    <profile><id>release</id><properties><test.jvms>3</test.jvms></properties></profile>
    <profile><id>chaos</id><properties><test.jvms>1</test.jvms></properties></profile>
    <!-- The short run of the chaos profile, on Raft and gossip and then on Paxos: mvn -B test -Pfaults -->
    <profile>
      <id>faults</id>
      <properties>
        <test.jvms>1</test.jvms>
        <test.compiler.level>4</test.compiler.level>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <chaos.seconds>75</chaos.seconds>
                <chaos.rounds>2</chaos.rounds>
                <quorate.seeds>6</quorate.seeds>
              </systemPropertyVariables>
            </configuration>
            <executions>
              <execution>
                <id>on-paxos</id>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>faults &amp; engines</groups>
                  <reportNameSuffix>paxos</reportNameSuffix>
                  <systemPropertyVariables><consensus>paxos</consensus></systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The RocksDB example is tested here, because a build of its own would lengthen .ci/run. -->
    <profile>
      <id>integration</id>
      <properties><test.jvms>5</test.jvms></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>rocksdb-example</id>
                <phase>process-test-resources</phase>
                <goals><goal>testCompile</goal></goals>
                <configuration>
                  <compileSourceRoots>
                    <root>${project.basedir}/../examples/rocksdb/src/main/java</root>
                    <root>${project.basedir}/../examples/rocksdb/src/test/java</root>
                  </compileSourceRoots>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tests</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench-comparison</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-paxos</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-gossip</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-failover</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tables</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><scope>test</scope></dependency>
    <!-- ApiCompatibilityTest loads the interfaces of the stable classes. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>default-jar</id><phase>none</phase></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
