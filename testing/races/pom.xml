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

  <artifactId>cairn-races</artifactId>

  <name>Cairn race tests</name>
  <description>Searches for races between threads with Fray and jcstress. The profile ci compiles the tests, and the profile races runs them.</description>

  <properties>
    <java.module.name>io.cairn.races</java.module.name>
    <jar.skipIfEmpty>true</jar.skipIfEmpty>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <test.annotation.processing>full</test.annotation.processing>
    <fray.version>0.9.2</fray.version>
    <fray.platform>linux-x8664</fray.platform>
    <fray.home>${project.build.directory}/fray</fray.home>
    <jcstress.version>0.16</jcstress.version>
    <!-- The classes to run, as a pattern. -->
    <races>*Races</races>
    <skipStress>false</skipStress>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-backend-sqlite</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-network-grpc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-tls</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jcstress</groupId>
      <artifactId>jcstress-core</artifactId>
      <version>${jcstress.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-core</artifactId>
      <version>${fray.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.github.ajalt.clikt</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray.instrumentation</groupId>
      <artifactId>fray-instrumentation-jdk</artifactId>
      <version>${fray.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jcstress</groupId>
              <artifactId>jcstress-core</artifactId>
              <version>${jcstress.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!--
        Fray needs an instrumented Java runtime. Its own Maven plugin downloads a JDK or needs one with jmods,
        so this profile links the runtime from the JDK of the build.
      -->
      <id>races</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- -Dmaven.test.skip is meant for the modules that this one depends on. -->
              <skip>false</skip>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <!-- jlink does not overwrite a runtime. -->
                <id>remove-fray</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${fray.home}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>fray-linker</id>
                <phase>generate-test-resources</phase>
                <goals>
                  <goal>copy-dependencies</goal>
                  <goal>properties</goal>
                </goals>
                <configuration>
                  <includeArtifactIds>asm,asm-analysis,asm-commons,asm-tree,asm-util,fray-instrumentation-base,fray-instrumentation-jdk,fray-runtime,kotlin-reflect,kotlin-stdlib</includeArtifactIds>
                  <outputDirectory>${fray.home}/linker</outputDirectory>
                </configuration>
              </execution>
              <execution>
                <id>fray-native-agent</id>
                <phase>generate-test-resources</phase>
                <goals>
                  <goal>unpack</goal>
                </goals>
                <configuration>
                  <artifact>org.pastalab.fray:fray-jvmti-${fray.platform}:${fray.version}</artifact>
                  <markersDirectory>${fray.home}</markersDirectory>
                  <outputDirectory>${fray.home}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>fray-runtime</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/jlink</executable>
                  <workingDirectory>${fray.home}</workingDirectory>
                  <commandlineArgs>
                    -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
                    -J-javaagent:linker/fray-instrumentation-jdk-${fray.version}.jar
                    -J--module-path=linker -J--add-modules=org.pastalab.fray.instrumentation.jdk
                    --fray-instrumentation --output=runtime
                    --add-modules=java.instrument,java.naming,java.net.http,java.rmi,java.sql,jdk.management,jdk.unsupported
                  </commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>fray</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <skipTests>false</skipTests>
                  <failIfNoTests>true</failIfNoTests>
                  <test>${races}</test>
                  <!-- What earlier tests have initialized can change a schedule. -->
                  <runOrder>alphabetical</runOrder>
                  <jvm>${fray.home}/runtime/bin/java</jvm>
                  <argLine>
                    ${argLine} ${short.jvm.options} "-agentpath:${fray.home}/libjvmti.so"
                    "-javaagent:${org.pastalab.fray.instrumentation:fray-instrumentation-agent:jar}"
                  </argLine>
                  <!-- The agent contains its own copy of these classes. -->
                  <classpathDependencyExcludes>org.pastalab.fray.instrumentation:fray-instrumentation-base</classpathDependencyExcludes>
                </configuration>
              </execution>
              <execution>
                <id>jcstress</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <skipTests>${skipStress}</skipTests>
                  <failIfNoTests>true</failIfNoTests>
                  <test>StressRun</test>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
