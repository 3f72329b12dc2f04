<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cairn-compiler</artifactId>

  <name>Cairn shared compiler</name>
  <description>Runs all compilations of this build in one process.</description>

  <properties>
    <java.module.name>io.cairn.compiler</java.module.name>
    <maven.compiler.proc>none</maven.compiler.proc>
    <!-- Only this build uses the module, so it is not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The version that maven-compiler-plugin brings. -->
    <plexus-compiler.version>2.17.0</plexus-compiler.version>
    <sisu.version>1.0.0</sisu.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.codehaus.plexus</groupId>
      <artifactId>plexus-compiler-javac</artifactId>
      <version>${plexus-compiler.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- In a build, Maven supplies this. -->
      <groupId>org.eclipse.sisu</groupId>
      <artifactId>org.eclipse.sisu.plexus</artifactId>
      <version>${sisu.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The compiler logs through SLF4J, which warns if it finds no provider. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The module runs in Maven's own JVM. -->
          <release>17</release>
          <compilerArgs combine.children="append">
            <!-- These two compilations have processes of their own, and all modules wait for them. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
