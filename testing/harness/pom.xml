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

  <artifactId>cairn-harness</artifactId>

  <name>Cairn harness</name>
  <description>Processes, a TCP relay and a trap for syncs, for tests and benchmarks.</description>

  <properties>
    <java.module.name>io.cairn.harness</java.module.name>
    <maven.compiler.proc>none</maven.compiler.proc>
  </properties>
</project>
