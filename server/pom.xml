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
  <artifactId>quorate-server</artifactId>
  <name>Quorate server</name>
  <description>A node with its HTTP API, topology page, metrics and failover</description>

  <properties>
    <module.name>io.quorate.server</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-state-machine</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-failover</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tables</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-alpn-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-alpn-java-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty.http2</groupId><artifactId>jetty-http2-server</artifactId></dependency>
    <!-- The JDK verifies every algorithm that a node accepts, so Tink is not needed. -->
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
      <version>${nimbus.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- It needs only Jackson's annotations. springdoc uses this variant too, so an application gets the classes once. -->
    <dependency><groupId>io.swagger.core.v3</groupId><artifactId>swagger-models-jakarta</artifactId><version>${swagger.version}</version></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_hotspot</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_common</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- For QuorateMetrics only. An application that uses it brings its own Micrometer. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
