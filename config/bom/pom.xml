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

  <artifactId>quorate-bom</artifactId>
  <packaging>pom</packaging>
  <name>Quorate BOM</name>
  <description>The versions of Quorate's artifacts, for import into dependencyManagement</description>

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
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tests</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- The published BOM has no parent, so importing it sets the versions of Quorate's artifacts and of nothing else. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements><dependencyManagement>interpolate</dependencyManagement></pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
