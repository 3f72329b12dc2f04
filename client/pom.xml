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
  </parent>

  <artifactId>cairn-client</artifactId>

  <name>Cairn Java API</name>
  <description>Keys, transactions, watches, leases, locks and elections, on an embedded store or on a cluster of Cairn or etcd.</description>

  <properties>
    <java.module.name>io.cairn.client</java.module.name>
    <maven.compiler.proc>none</maven.compiler.proc>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <shaded.netty.scope>compile</shaded.netty.scope>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-spi</artifactId>
    </dependency>
    <!-- gRPC needs Guava, and the module descriptor requires it on gRPC's behalf. -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <!-- A server excludes the shaded transport, and supplies this one. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The API has SequencedMap and virtual threads, which Java 17 lacks. -->
          <release>21</release>
          <testRelease>25</testRelease>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
