<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-store</artifactId>
  <name>Quorate store</name>
  <description>The state of one replica: applying entries, sessions, checkpoints and the state store, RocksDB by default</description>

  <properties>
    <module.name>io.quorate.statemachine.store</module.name>
  </properties>

  <profiles>
    <profile>
      <id>fixtures</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId><type>test-jar</type></dependency>
      </dependencies>
    </profile>
    <!-- An unsupported version of RocksDB, the oldest supported one, and that of Quorate 0.8, for RocksDbVersionsTest. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>other-rocksdb</id>
                <phase>generate-test-resources</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/other-rocksdb</outputDirectory>
                  <artifactItems>
                    <artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>7.10.2</version></artifactItem>
                    <artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>8.8.1</version></artifactItem>
                    <artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>10.10.1</version></artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
