<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- There is no parent, so that importing this BOM sets the versions of Quorate's artifacts and of nothing else. -->
  <groupId>io.quorate</groupId>
  <artifactId>quorate-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorate BOM</name>
  <description>The versions of Quorate's artifacts, for import into dependencyManagement</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-topology</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-wal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-paxos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-archive-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId><version>${project.version}</version></dependency>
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
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
