<?xml version="1.0" encoding="UTF-8"?>
<!-- A user's project for ForeignClassPathsTest, which passes the versions from Quorate's parent pom. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>a.user</groupId>
  <artifactId>program</artifactId>
  <version>1</version>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><version>${quorate}</version></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-paxos</artifactId><version>${quorate}</version></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-gossip</artifactId><version>${quorate}</version></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-archive-s3</artifactId><version>${quorate}</version></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>boot</id>
      <activation><property><name>boot</name></property></activation>
      <dependencyManagement>
        <dependencies>
          <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>${boot}</version><type>pom</type><scope>import</scope></dependency>
        </dependencies>
      </dependencyManagement>
    </profile>
    <profile>
      <id>ratis</id>
      <activation><property><name>ratis</name></property></activation>
      <dependencies>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis}</version></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis}</version></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis}</version></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis}</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
