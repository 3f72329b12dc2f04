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

  <artifactId>cairn-example-custom-distribution</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-backend-lmdb</artifactId>
    </dependency>
    <dependency>
      <!-- Provides configuration and the server lifecycle. Unwanted default plugins are excluded. -->
      <groupId>io.cairn</groupId>
      <artifactId>cairn-distribution</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.cairn</groupId>
          <artifactId>cairn-backend-memory</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.cairn</groupId>
          <artifactId>cairn-backend-rocksdb</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.cairn</groupId>
          <artifactId>cairn-backend-sqlite</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
