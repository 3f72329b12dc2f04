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

  <!-- Each example's pom.xml stands alone. Its reactor.xml adds the linters and settings of Cairn's build. -->
  <modules>
    <module>console/reactor.xml</module>
    <module>count-route/reactor.xml</module>
    <module>custom-distribution/reactor.xml</module>
    <module>deflate-decorator/reactor.xml</module>
    <module>embedded/reactor.xml</module>
    <module>htpasswd-login/reactor.xml</module>
    <module>json-policy/reactor.xml</module>
    <module>minimal-distribution/reactor.xml</module>
    <module>presence/reactor.xml</module>
    <module>redis-transport/reactor.xml</module>
    <module>solo-consensus/reactor.xml</module>
    <module>space-extension/reactor.xml</module>
    <module>sqlfile-archive/reactor.xml</module>
    <module>toy-backend/reactor.xml</module>
  </modules>

  <properties>
    <java.module.name>com.example</java.module.name>
    <!-- The examples are meant to be copied, so they are not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <profiles>
    <profile>
      <!-- An example with this service file is a plugin, and is tested with a conformance kit. -->
      <id>plugin</id>
      <activation>
        <file>
          <exists>src/main/resources/META-INF/services/io.cairn.spi.plugin.Plugin</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.cairn</groupId>
          <artifactId>cairn-spi</artifactId>
        </dependency>
        <dependency>
          <groupId>io.cairn</groupId>
          <artifactId>cairn-conformance-tests</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
