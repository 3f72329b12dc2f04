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

  <artifactId>cairn-example-presence</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- jetcd's libraries log through SLF4J, which warns if it finds no provider. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
