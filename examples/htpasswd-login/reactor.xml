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

  <artifactId>cairn-example-htpasswd-login</artifactId>

  <dependencies>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
  </dependencies>
</project>
