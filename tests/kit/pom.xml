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
  <artifactId>quorate-tests</artifactId>
  <name>Quorate tests</name>
  <description>The test kit for users' applications: property tests, contract suites and clusters for JUnit</description>

  <properties>
    <module.name>io.quorate.tests</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-state-machine</artifactId></dependency>
    <!-- For the extension only. A user's project brings its own JUnit. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>kit</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The published kit must bring users neither the command line, nor a logging binding, nor a test framework.</message>
                  <excludes>
                    <exclude>io.quorate:quorate-cli:*:*:compile</exclude>
                    <exclude>io.quorate:quorate-cli:*:*:runtime</exclude>
                    <exclude>ch.qos.logback:*:*:*:compile</exclude>
                    <exclude>ch.qos.logback:*:*:*:runtime</exclude>
                    <exclude>info.picocli:*:*:*:compile</exclude>
                    <exclude>io.prometheus:*:*:*:compile</exclude>
                    <exclude>org.hdrhistogram:*:*:*:compile</exclude>
                    <exclude>org.junit*:*:*:*:compile</exclude>
                    <exclude>net.jqwik:*:*:*:compile</exclude>
                    <exclude>org.assertj:*:*:*:compile</exclude>
                    <exclude>org.awaitility:*:*:*:compile</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
