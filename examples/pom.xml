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

  <artifactId>cairn-examples</artifactId>
  <packaging>pom</packaging>

  <name>Cairn examples</name>
  <description>What others build on Cairn, using published artifacts only.</description>

  <modules>
    <module>console</module>
    <module>count-route</module>
    <module>custom-distribution</module>
    <module>deflate-decorator</module>
    <module>embedded</module>
    <module>htpasswd-login</module>
    <module>json-policy</module>
    <module>minimal-distribution</module>
    <module>presence</module>
    <module>redis-transport</module>
    <module>solo-consensus</module>
    <module>space-extension</module>
    <module>sqlfile-archive</module>
    <module>toy-backend</module>
  </modules>

  <properties>
    <!-- The examples are meant to be copied, so they are not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
  </properties>
</project>
