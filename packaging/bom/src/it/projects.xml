<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The projects that the script "check" generates. They are listed here, and inherit nothing. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>generated-projects</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>
  <modules>
    <module>my-archive</module>
    <module>my-auth</module>
    <module>my-backend</module>
    <module>my-consensus</module>
    <module>my-decorator</module>
    <module>my-extension</module>
    <module>my-interceptor</module>
    <module>my-login</module>
    <module>my-network</module>
    <module>my-route</module>
    <module>my-tls</module>
    <module>my-transport</module>
    <module>jdk-module</module>
    <module>new-guava</module>
    <module>old-guava</module>
    <module>small</module>
    <module>foreign</module>
    <module>own</module>
  </modules>
</project>
