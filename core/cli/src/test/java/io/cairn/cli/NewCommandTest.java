// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.operations.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The script {@code packaging/bom/src/it/check} builds such projects against installed artifacts.
 */
final class NewCommandTest {
  @TempDir Path scratch;

  @Test
  void distributionDependsOnTheChosenPluginsOnly() throws IOException {
    ToolRun run =
        create("distribution small --with sqlite,tls,grpc-java --with rbac,org.acme:ldap:2.1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    String pom = Files.readString(project().resolve("pom.xml"));
    assertThat(Pattern.compile("cairn-[a-z-]+(?=<)").matcher(pom).results().map(m -> m.group()))
        .containsExactly(
            "cairn-bom",
            "cairn-api-grpc",
            "cairn-auth-rbac",
            "cairn-backend-sqlite",
            "cairn-consensus-raft",
            "cairn-network-grpc",
            "cairn-server",
            "cairn-tls",
            "cairn-maven-plugin");
    assertThat(pom).contains("<version>2.1</version>").doesNotContain("{{", "${project");
  }

  @Test
  void distributionListsTheModulesAndDefaultsOfTheChosenPlugins() throws IOException {
    ToolRun run = create("distribution my-2nd --with org.acme:leveldb:2.1,tls,sqlite,grpc-java");

    assertThat(run.exitCode()).as(run.err()).isZero();
    String type = Files.readString(files("src/main/resources").getFirst()).strip();
    String code =
        Files.readString(project().resolve("src/main/java/" + type.replace('.', '/') + ".java"));
    assertThat(
            Pattern.compile("\\w+(?=Module\\.class)").matcher(code).results().map(m -> m.group()))
        .containsExactly(
            "DropIn",
            "GrpcJavaTransport",
            "GrpcPeerNetwork",
            "RaftConsensus",
            "SqliteBackend",
            "Tls");
    assertThat(code)
        .contains("List.of(\"leveldb\", \"sqlite\", \"grpc-java\")")
        .doesNotContain("{{");
  }

  @ParameterizedTest
  @CsvSource({
    "archive, SqlFile",
    "auth, Strict",
    "backend, Toy",
    "decorator, Deflate",
    "extension, Space",
    "interceptor, Json(?!Mapper)",
    "network, Pinned",
    "route, Count",
    "tls, San",
    "consensus, Solo",
    "login, Htpasswd",
    "transport, Redis(?!Client)"
  })
  void pluginIsItsExampleUnderAnotherName(String kind, String example) throws IOException {
    ToolRun run = create(kind + " my-2nd");

    assertThat(run.exitCode()).as(run.err()).isZero();
    Path services = files("src/main/resources/META-INF/services").getFirst();
    String plugin = Files.readString(services).strip();
    assertThat(plugin).startsWith("com.example.my2nd" + kind + ".My2nd");
    assertThat(project().resolve("src/main/java/" + plugin.replace('.', '/') + ".java")).exists();
    assertThat(files("src/main/java"))
        .anySatisfy(file -> assertThat(file).content().contains("\"my-2nd\""));
    assertThat(files("src/test"))
        .anySatisfy(file -> assertThat(file).content().containsAnyOf("Conformance", "@Test"));
    for (Path file : files("")) {
      assertThat(file).content().doesNotContainPattern(example + "[A-Z]");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "archiver x, no kind of project 'archiver'",
    "backend ../x, invalid name '../x'",
    "backend 2nd, invalid name '2nd'",
    "backend storage, create the class Storage",
    "transport transport, create the class TransportPlugin",
    "backend rocksdb, already has the backend 'rocksdb'",
    "archive file, already has the archive 'file'",
    "login x --package org.new.x, --package",
    "login x --package ../x, --package",
    "login x --package io.cairn.spi.x, --package",
    "backend x --with tls, only to a distribution",
    "distribution cairn --with lmdb, choose another name",
    "distribution x, needs a storage backend",
    "distribution x --with sqllite, no plugin 'sqllite'",
    "distribution x --with a:<b>:1, GROUP:ARTIFACT:VERSION"
  })
  void invalidRequestWritesNothing(String arguments, String message) {
    ToolRun run = create(arguments);

    assertThat(run.exitCode()).isEqualTo(ToolException.ARGUMENTS);
    assertThat(run.err()).contains(message);
    assertThat(scratch).isEmptyDirectory();
  }

  @Test
  void packageIsAlsoTheMavenGroup() throws IOException {
    ToolRun run = create("archive postgres --package org.acme.backup");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(project().resolve("src/main/java/org/acme/backup/PostgresStore.java"))
        .content()
        .startsWith("package org.acme.backup;");
    assertThat(project().resolve("pom.xml"))
        .content()
        .contains("<groupId>org.acme.backup</groupId>", "<goal>drop-in</goal>");
    assertThat(files(""))
        .allSatisfy(file -> assertThat(file).content().doesNotContain("com.example"));
  }

  @Test
  void backendKeepsTheFilesOfEachVersion() {
    ToolRun run = create("backend mine");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(project().resolve("pom.xml"))
        .content()
        .contains("-Dcairn.kept=${cairn.kept}", "src/test/kept/${project.version}.zip");
  }

  @Test
  void existingDirectoryIsNotTouched() throws IOException {
    Path pom = Files.writeString(Files.createDirectory(project()).resolve("pom.xml"), "mine");

    ToolRun run = create("backend x");

    assertThat(run.err()).contains("already exists");
    assertThat(files("")).containsExactly(pom);
    assertThat(pom).hasContent("mine");
  }

  private ToolRun create(String arguments) {
    return ToolRun.of(
        Stream.concat(Stream.of(("new " + arguments).split(" ")), Stream.of("--dir=" + project()))
            .toArray(String[]::new));
  }

  private Path project() {
    return scratch.resolve("project");
  }

  private List<Path> files(String directory) throws IOException {
    try (Stream<Path> paths = Files.walk(project().resolve(directory))) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }
}
