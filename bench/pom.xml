<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-bench</artifactId>
  <name>Quorate bench</name>
  <description>The benchmarks. As the last module of the command, it also builds the runnable jar and the distribution</description>

  <properties>
    <!-- Commands mostly wait for nodes. -->
    <test.jvms>2</test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <!-- YCSB's workloads need only HdrHistogram. HTrace and Jackson 1 serve its command line, which is not used. -->
    <dependency>
      <groupId>site.ycsb</groupId>
      <artifactId>core</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <!-- Makes cli/target/quorate-VERSION.tar.gz. -->
    <profile>
      <id>dist</id>
      <activation><property><name>!dist.skip</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>completion</id>
                <phase>prepare-package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <!-- A shell redirects the output, because the plugin would mix the JVM's warnings into the script. -->
                  <executable>sh</executable>
                  <arguments>
                    <argument>-c</argument>
                    <argument>"$0" -XX:TieredStopAtLevel=1 -cp "$1" io.quorate.cli.command.Main completion >"$2"</argument>
                    <argument>${java.home}/bin/java</argument>
                    <classpath/>
                    <argument>${project.build.directory}/quorate.bash</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>archive</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <descriptors><descriptor>../cli/src/dist/assembly.xml</descriptor></descriptors>
                  <outputDirectory>${project.basedir}/../cli/target</outputDirectory>
                  <finalName>quorate-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- BenchCompareTest starts the SOFAJRaft server. This orders the build, and adds nothing to any class path. -->
    <profile>
      <id>release</id>
      <dependencies>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-bench-peers</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <!-- Test helpers of other modules, as source: a jar of tests would be missing in builds that compile none, as the launcher's. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>test-helpers</id>
            <phase>process-test-resources</phase>
            <goals><goal>testCompile</goal></goals>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/../cli/src/test/java</root>
              </compileSourceRoots>
              <testIncludes>
                <include>io/quorate/cli/command/CommandRun.java</include>
                <include>io/quorate/cli/compatibility/Baselines.java</include>
                <include>io/quorate/cli/compatibility/Build.java</include>
                <include>io/quorate/cli/compatibility/CommandReply.java</include>
                <include>io/quorate/cli/compatibility/DeclaredInterface.java</include>
                <include>io/quorate/cli/compatibility/ProcessScenario.java</include>
                <include>io/quorate/cli/compatibility/Recorder.java</include>
                <include>io/quorate/cli/compatibility/Snapshot.java</include>
                <include>io/quorate/cli/fixture/*.java</include>
                <include>io/quorate/cli/manual/ManualPage.java</include>
              </testIncludes>
              <testExcludes><exclude>**/*Test.java</exclude></testExcludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- What ./quorate runs: a jar that names its class path, and beside it lib/ with everything on that path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.quorate.cli.command.Main</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
