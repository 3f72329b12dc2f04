<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The BOM has the versions of Cairn's modules, and of the libraries that it pins for users. -->
  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn-bom</artifactId>
    <version>${revision}</version>
    <relativePath>packaging/bom/pom.xml</relativePath>
  </parent>

  <artifactId>cairn-parent</artifactId>
  <packaging>pom</packaging>

  <name>Cairn</name>
  <description>A modular, strongly consistent, replicated key-value store that speaks etcd's v3 API.</description>

  <!-- Dependencies come before the modules that use them. tidy checks all modules, so it is last. -->
  <modules>
    <module>packaging/bom</module>
    <module>spi</module>
    <module>testing/virtual-time</module>
    <module>support/internal</module>
    <module>testing/harness</module>
    <module>testing/lane-check</module>
    <module>conformance-tests</module>
    <module>archive-s3</module>
    <module>auth-rbac</module>
    <module>backend-lmdb</module>
    <module>backend-memory</module>
    <module>backend-rocksdb</module>
    <module>backend-sqlite</module>
    <module>interceptor-rate-limit</module>
    <module>support/certificates</module>
    <module>client</module>
    <module>support/environment</module>
    <module>core/kernel</module>
    <module>core/restore</module>
    <module>core/archive</module>
    <module>core/member</module>
    <module>consensus-postgres</module>
    <module>consensus-raft</module>
    <module>testing/simulator</module>
    <module>support/grpc-tls</module>
    <module>support/http2</module>
    <module>support/api-protos</module>
    <module>api-grpc</module>
    <module>network-grpc</module>
    <module>api-http</module>
    <module>tls</module>
    <module>core/operations</module>
    <module>core/cli</module>
    <module>core/server</module>
    <module>packaging/training</module>
    <module>packaging/maven-plugin</module>
    <module>benchmarks</module>
    <module>distribution</module>
    <module>testing/junit</module>
    <module>testing/client-tests</module>
    <module>testing/end-to-end</module>
    <module>examples</module>
    <module>testing/plugin-tests</module>
    <module>testing/tidy</module>
  </modules>

  <properties>
    <!-- "./build release" sets both the revision and this. -->
    <cairn.commit>unknown</cairn.commit>

    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>

    <!--
      Options for every test JVM. RocksDB and Netty load native libraries. Netty and protobuf
      still use sun.misc.Unsafe, about which the JVM would otherwise warn once per run. lane-check attaches an agent.
    -->
    <argLine>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true -Dcairn.effort=${cairn.effort} ${coverage.agent}</argLine>
    <!-- The storage kit explores this percentage of its default. .ci/soak raises it. -->
    <cairn.effort>6</cairn.effort>
    <!-- "./build coverage" sets this. -->
    <coverage.agent/>
    <!-- "./build format" sets a commit, to leave out the files that have not changed since. -->
    <format.since>NONE</format.since>
    <!-- Unit tests are short. They use up to half as much CPU without the optimizing compiler. -->
    <short.jvm.options>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</short.jvm.options>
    <unit.test.jvms>1</unit.test.jvms>
    <!-- Annotation processing slows the compiler. A module whose tests declare a Dagger component sets "full". -->
    <test.annotation.processing>none</test.annotation.processing>
    <!-- -DskipTests skips all tests; -DskipUnitTests still runs the *IT classes of the profile ci. -->
    <skipTests>false</skipTests>
    <skipUnitTests>${skipTests}</skipUnitTests>
    <!-- Tests with one of these tags are left out. "none" leaves out nothing. -->
    <skipped.tag>slow,soak</skipped.tag>
    <!-- -Dgroups selects all tests by their tags; -Dunit.test.groups selects only among the unit tests. -->
    <groups/>
    <unit.test.groups>${groups}</unit.test.groups>
    <!-- The time limit of each test method and of each setup or teardown method. Long runs raise it. -->
    <cairn.timeout.seconds>600</cairn.timeout.seconds>
    <!--
      Each method runs on a new thread, which JUnit abandons at the limit if it ignores the interrupt.
      These are not system properties, so that the launchers that tests start do not inherit them.
    -->
    <junit.parameters>
      junit.jupiter.execution.timeout.default = ${cairn.timeout.seconds} s
      junit.jupiter.execution.timeout.mode = disabled_on_debug
      junit.jupiter.execution.timeout.thread.mode.default = separate_thread
      junit.jupiter.execution.timeout.threaddump.enabled = true
    </junit.parameters>
    <!-- Ten times that limit for a whole JVM, which covers constructors, extensions and argument sources. -->
    <surefire.timeout>${cairn.timeout.seconds}0</surefire.timeout>
    <failsafe.timeout>${surefire.timeout}</failsafe.timeout>
    <!-- With the AWS variables of both plugins, this keeps tests from using the credentials of the developer or the machine. -->
    <surefire.excludedEnvironmentVariables>AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY,AWS_WEB_IDENTITY_TOKEN_FILE,AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,AWS_CONTAINER_CREDENTIALS_FULL_URI</surefire.excludedEnvironmentVariables>
    <failsafe.excludedEnvironmentVariables>${surefire.excludedEnvironmentVariables}</failsafe.excludedEnvironmentVariables>
    <!-- Modules that have only tests set this to true. -->
    <jar.skipIfEmpty>false</jar.skipIfEmpty>
    <!-- Internal modules set this to true. -->
    <maven.deploy.skip>false</maven.deploy.skip>
    <!-- Modules with published packages set this to false. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>

    <!-- Dependencies, alphabetical. -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <byte-buddy.version>1.18.17</byte-buddy.version>
    <checker-qual.version>4.5.0</checker-qual.version>
    <commonmark.version>0.33.0</commonmark.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <jacoco.version>0.8.16</jacoco.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jose4j.version>0.9.7</jose4j.version>
    <junit.version>6.1.3</junit.version>
    <junit5.version>5.14.5</junit5.version>
    <junit5-platform.version>1.14.5</junit5-platform.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <nullaway.version>0.14.4</nullaway.version>
    <pcollections.version>5.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <postgresql.version>42.7.15</postgresql.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <sqlite.version>3.55.0.0</sqlite.version>

    <!-- Plugins, alphabetical. -->
    <!-- 3.2.0 warns about each property of the build when it exports one. -->
    <antrun-plugin.version>3.1.0</antrun-plugin.version>
    <assembly-plugin.version>3.8.0</assembly-plugin.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <exec-plugin.version>3.8.1</exec-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
    <moditect-plugin.version>1.3.0.Final</moditect-plugin.version>
    <pitest-junit-plugin.version>1.2.3</pitest-junit-plugin.version>
    <pitest-plugin.version>1.30.2</pitest-plugin.version>
    <protobuf-plugin.version>5.1.14</protobuf-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <shade-plugin.version>3.6.2</shade-plugin.version>
    <source-plugin.version>3.5.0</source-plugin.version>
    <spotless-plugin.version>3.12.0</spotless-plugin.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- BOMs, which keep the versions of related artifacts aligned. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- Modules that users do not depend on. -->
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-lane-check</artifactId>
        <version>${revision}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-training</artifactId>
        <version>${revision}</version>
      </dependency>

      <!-- Direct dependencies. -->
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy-agent</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>org.checkerframework</groupId>
        <artifactId>checker-qual</artifactId>
        <version>${checker-qual.version}</version>
      </dependency>
      <dependency>
        <groupId>org.commonmark</groupId>
        <artifactId>commonmark</artifactId>
        <version>${commonmark.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
        <exclusions>
          <!-- These annotations are not needed at run time. -->
          <exclusion>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${sqlite.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk14</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module is null-marked and tested with these. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>${assembly-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <release>25</release>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <failOnWarning>true</failOnWarning>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-path,-classfile,-serial,-exports,-missing-explicit-ctor,-requires-automatic,-requires-transitive-automatic</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.dagger</groupId>
                <artifactId>dagger-compiler</artifactId>
                <version>${dagger.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <proc>${test.annotation.processing}</proc>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${enforcer-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <excludedGroups>${skipped.tag}</excludedGroups>
            <environmentVariables>
              <AWS_CONFIG_FILE>/dev/null</AWS_CONFIG_FILE>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
              <AWS_SHARED_CREDENTIALS_FILE>/dev/null</AWS_SHARED_CREDENTIALS_FILE>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <configurationParameters>${junit.parameters}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${jar-plugin.version}</version>
          <configuration>
            <skipIfEmpty>${jar.skipIfEmpty}</skipIfEmpty>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
                <Implementation-Title>${project.artifactId}</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>${javadoc-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>${source-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <argLine>${argLine} ${short.jvm.options} -Dcairn.event.seconds=60</argLine>
            <forkCount>${unit.test.jvms}</forkCount>
            <skipTests>${skipUnitTests}</skipTests>
            <excludedGroups>${skipped.tag}</excludedGroups>
            <environmentVariables>
              <AWS_CONFIG_FILE>/dev/null</AWS_CONFIG_FILE>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
              <AWS_SHARED_CREDENTIALS_FILE>/dev/null</AWS_SHARED_CREDENTIALS_FILE>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <configurationParameters>${junit.parameters}</configurationParameters>
            </properties>
            <!-- Use display names in the XML reports, because they include the seeds of randomized tests. -->
            <statelessTestsetReporter implementation="org.apache.maven.plugin.surefire.extensions.junit5.JUnit5Xml30StatelessReporter">
              <usePhrasedTestCaseMethodName>true</usePhrasedTestCaseMethodName>
            </statelessTestsetReporter>
          </configuration>
          <executions>
            <execution>
              <id>default-test</id>
              <configuration>
                <groups>${unit.test.groups}</groups>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>${exec-plugin.version}</version>
        </plugin>
        <!-- Only "./build mutate" runs this plugin. -->
        <plugin>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-maven</artifactId>
          <version>${pitest-plugin.version}</version>
          <dependencies>
            <dependency>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-junit5-plugin</artifactId>
              <version>${pitest-junit-plugin.version}</version>
            </dependency>
          </dependencies>
          <configuration>
            <argLine>${argLine} ${short.jvm.options} -Dcairn.run=mutate -Dcairn.seeds=1 -Dcairn.shrink.seconds=0</argLine>
            <failWhenNoMutations>false</failWhenNoMutations>
            <outputFormats>HTML,CSV</outputFormats>
            <parseSurefireArgLine>false</parseSurefireArgLine>
            <parseSurefireConfig>false</parseSurefireConfig>
            <!-- A timeout counts as a kill, so a busy machine must not cause one. -->
            <timeoutConstant>20000</timeoutConstant>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>rules-of-the-build</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,26)</version>
                  <message>Building Cairn needs a JDK 25. Set JAVA_HOME to its directory.</message>
                </requireJavaVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <!-- The shaded artifact would add a second copy of Netty to the process. -->
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                    <!-- Tests use JUnit 6, and real or hand-written parts instead of mocks. -->
                    <exclude>junit:junit</exclude>
                    <exclude>org.mockito:*</exclude>
                    <!-- Unmaintained logging frameworks. -->
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>log4j:log4j</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
          <execution>
            <!-- Plugin versions are the same in all modules, so they are checked only once. -->
            <id>pinned-plugins</id>
            <inherited>false</inherited>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requirePluginVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration combine.self="override">
          <flattenMode>ossrh</flattenMode>
          <updatePomFile>true</updatePomFile>
        </configuration>
      </plugin>
      <!-- "./build format" and the gate run this once for the whole tree. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-plugin.version}</version>
        <inherited>false</inherited>
        <configuration>
          <ratchetFrom>${format.since}</ratchetFrom>
          <lineEndings>UNIX</lineEndings>
          <!-- A file must belong to one format only, or the cache of the first hides it from the second. -->
          <java>
            <includes>
              <include>*/src/**/*.java</include>
              <include>*/*/src/**/*.java</include>
            </includes>
            <!-- The step licenseHeader would leave out package-info.java and module-info.java. -->
            <replaceRegex>
              <name>licence</name>
              <searchRegex>\A(// SPDX-License-Identifier: .*\n)?(?=.*(\n))</searchRegex>
              <replacement>// SPDX-License-Identifier: Apache-2.0$2</replacement>
            </replaceRegex>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <reflowLongStrings>true</reflowLongStrings>
              <reorderImports>true</reorderImports>
            </googleJavaFormat>
          </java>
          <formats>
            <format>
              <includes>
                <include>*/src/**/*.proto</include>
                <include>*/*/src/**/*.proto</include>
              </includes>
              <licenseHeader>
                <content>// SPDX-License-Identifier: Apache-2.0</content>
                <delimiter>(?!// SPDX-)</delimiter>
              </licenseHeader>
            </format>
          </formats>
        </configuration>
      </plugin>
      <!-- Sources and Javadoc are packaged in the phase "install", so that "verify" does not wait for them. -->
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <configuration>
          <skipSource>${maven.deploy.skip}</skipSource>
        </configuration>
        <executions>
          <execution>
            <id>sources</id>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- A comment need not repeat every parameter in a tag. -->
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <detectOfflineLinks>false</detectOfflineLinks>
          <!-- Dependencies go on the class path, because most of them are not Java modules. -->
          <legacyMode>true</legacyMode>
          <sourceFileExcludes>
            <!-- Dagger generates these. -->
            <exclude>**/*_*.java</exclude>
            <exclude>**/Dagger*.java</exclude>
          </sourceFileExcludes>
          <notimestamp>true</notimestamp>
          <quiet>true</quiet>
          <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
        </configuration>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <!-- The default execution would run before the two plugins above. -->
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Error Prone and NullAway take longer than the compilation itself. The gate sets the variable. -->
      <id>lint</id>
      <activation>
        <property>
          <name>env.CAIRN_LINT</name>
          <value>true</value>
        </property>
      </activation>
      <modules>
        <module>testing/races</module>
      </modules>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-(test-)?sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                </compilerArgs>
                <annotationProcessorPaths combine.children="append">
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
                <annotationProcessorPathsUseDepMgmt>true</annotationProcessorPathsUseDepMgmt>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- For "./build server" and "./build install": no tests, no checks and no Javadoc. -->
      <id>quick</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <failOnWarning>false</failOnWarning>
                <showWarnings>false</showWarnings>
                <compilerArgs combine.self="override"/>
              </configuration>
            </plugin>
            <plugin>
              <artifactId>maven-javadoc-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Adds the tests that need other programs or more time: the classes named *IT or tagged "slow". -->
      <id>ci</id>
      <modules>
        <module>testing/races</module>
      </modules>
      <properties>
        <skipped.tag>soak</skipped.tag>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>integration-tests</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs Fray and jcstress. The default build does not download them. -->
      <id>races</id>
      <modules>
        <module>testing/races</module>
      </modules>
    </profile>
  </profiles>
</project>
