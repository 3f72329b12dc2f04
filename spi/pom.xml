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

  <artifactId>cairn-spi</artifactId>

  <name>Cairn SPI</name>
  <description>The contracts between the parts of Cairn.</description>

  <properties>
    <java.module.name>io.cairn.spi</java.module.name>
    <maven.javadoc.skip>false</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>jakarta.inject</groupId>
      <artifactId>jakarta.inject-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The client needs this module, and runs on Java 21. -->
          <release>21</release>
          <testRelease>25</testRelease>
        </configuration>
      </plugin>
      <!--
        The jar tool of the JDK that runs Maven rejects a module descriptor with a newer class file version,
        so module-info.java is recompiled for the oldest JDK that may run Maven. The compiler plugin is not used
        for this, because its two executions would not notice when they overwrite each other's output.
      -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-module-descriptor</id>
            <phase>process-classes</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${javac.program}</executable>
              <arguments>
                <argument>--release=17</argument>
                <argument>-proc:none</argument>
                <argument>-implicit:none</argument>
                <argument>-J-XX:TieredStopAtLevel=1</argument>
                <argument>--module-path</argument>
                <modulepath/>
                <argument>--source-path</argument>
                <argument>${project.build.sourceDirectory}</argument>
                <argument>-d</argument>
                <argument>${project.build.directory}/module-descriptor</argument>
                <argument>${project.build.sourceDirectory}/module-info.java</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>take-module-descriptor</id>
            <phase>process-classes</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <!-- Do not overwrite an unchanged file, or dependent modules would be recompiled. -->
              <changeDetection>content</changeDetection>
              <resources>
                <resource>
                  <directory>${project.build.directory}/module-descriptor</directory>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
