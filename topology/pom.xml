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
  <artifactId>quorate-topology</artifactId>
  <name>Quorate topology</name>
  <description>Ids, roles, shard descriptors, quorum rules, stripe layouts and erasure codes; pure</description>

  <properties>
    <module.name>io.quorate.topology</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><scope>test</scope></dependency>
    <!-- Only to be compared with, by a benchmark: Ozone's erasure coder in plain Java, and the two jars whose classes it names. -->
    <dependency><groupId>org.apache.ozone</groupId><artifactId>hdds-erasurecode</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.ozone</groupId><artifactId>hdds-common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-common</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- By name, since hdds-common announces one that it does not have. -->
              <annotationProcessors>
                <annotationProcessor>org.openjdk.jmh.generators.BenchmarkProcessor</annotationProcessor>
              </annotationProcessors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
