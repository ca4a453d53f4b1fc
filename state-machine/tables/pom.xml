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
  <artifactId>quorate-tables</artifactId>
  <name>Quorate tables</name>
  <description>Applications as tables of Java records, with indexes, pages and an outbox</description>

  <properties>
    <module.name>io.quorate.tables</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-store</artifactId><scope>test</scope></dependency>
    <!-- The reference for the tuple format. It bundles native libraries, so only the tests use it. -->
    <dependency><groupId>org.foundationdb</groupId><artifactId>fdb-java</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
