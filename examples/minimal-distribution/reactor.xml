<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <!-- Cairn's own build uses this file. Your project needs only pom.xml. -->
  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn-examples</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>cairn-example-minimal-distribution</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-api-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-backend-lmdb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-consensus-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-network-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-server</artifactId>
    </dependency>
  </dependencies>
</project>
