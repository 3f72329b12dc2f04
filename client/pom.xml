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

  <artifactId>cairn-client</artifactId>

  <name>Cairn Java API</name>
  <description>Keys, transactions, watches, leases, locks and elections, on an embedded store or on a cluster of Cairn or etcd.</description>

  <properties>
    <java.module.name>io.cairn.client</java.module.name>
    <maven.compiler.proc>none</maven.compiler.proc>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <complete.jar>${project.build.directory}/modules/shaded.jar</complete.jar>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-spi</artifactId>
    </dependency>
    <!-- The jar contains the optional dependencies under other names, so users do not get them. -->
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-certificates</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-internal</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The API has SequencedMap and virtual threads, which Java 17 lacks. -->
          <release>21</release>
          <testRelease>25</testRelease>
        </configuration>
      </plugin>
      <!--
        The next plugins make a plain jar, add the libraries, add the module descriptor, and put the result in
        place of the plain jar. A result that is up to date is reused with its time, or each build would
        compile the dependent modules again. docs/decisions/041 gives the reasons for the copies.
      -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${shade-plugin.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${complete.jar.isCurrent}</skip>
              <outputFile>${project.build.directory}/shaded.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>com.google.code.gson</include>
                  <include>com.google.guava</include>
                  <include>io.cairn:cairn-certificates</include>
                  <include>io.cairn:cairn-internal</include>
                  <include>io.grpc</include>
                  <include>io.netty</include>
                  <include>io.perfmark</include>
                  <include>org.bouncycastle</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>%regex[META-INF/(?!LICENSE|NOTICE)[^/]*]</exclude>
                    <exclude>META-INF/maven/**/pom.xml</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>%regex[META-INF/services/(?!.*(LoadBalancer|NameResolver)).*]</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>%regex[org/.*(?&lt;!class)]</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Guava brings the same text. -->
                  <artifact>com.google.guava:failureaccess</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.cairn.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.cairn.certificates</pattern>
                  <shadedPattern>io.cairn.shaded.io.cairn.certificates</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.cairn.internal</pattern>
                  <shadedPattern>io.cairn.shaded.io.cairn.internal</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.cairn.shaded.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.cairn.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.cairn.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.bouncycastle</pattern>
                  <shadedPattern>io.cairn.shaded.org.bouncycastle</shadedPattern>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>${moditect-plugin.version}</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <skip>${complete.jar.isCurrent}</skip>
              <modules>
                <module>
                  <file>${project.build.directory}/shaded.jar</file>
                  <version>${project.version}</version>
                  <moduleInfoFile>${project.basedir}/src/main/module/module-info.java</moduleInfoFile>
                </module>
              </modules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>check-complete-jar</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <uptodate property="complete.jar.isCurrent" targetfile="${complete.jar}">
                  <srcfiles dir="${project.basedir}" includes="pom.xml src/main/**"/>
                  <srcfiles dir="${project.build.outputDirectory}" includes="**/*.class"/>
                  <srcfiles dir="${project.basedir}/.." includes="pom.xml packaging/bom/pom.xml"/>
                  <srcfiles file="${io.cairn:cairn-certificates:jar}"/>
                  <srcfiles file="${io.cairn:cairn-internal:jar}"/>
                </uptodate>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>take-complete-jar</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${complete.jar}" tofile="${project.build.directory}/${project.build.finalName}.jar"
                      overwrite="true" preservelastmodified="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
