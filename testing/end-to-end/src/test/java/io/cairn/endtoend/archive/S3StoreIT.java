// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.archive.ArchiveConformance;
import io.cairn.conformancetests.archive.ArchiveFixture;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.ServerProcess;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store meets the contract on a real S3 server, and reports that server's refusals. */
final class S3StoreIT extends ArchiveConformance {
  private static final String ROOT = SeaweedFs.BUCKET;
  private static final Bytes CONTENT = Bytes.utf8("content");

  private static SeaweedFs server;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException, InterruptedException {
    server = new SeaweedFs(directory);
    server.awaitReady();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  protected ArchiveFixture fixture() {
    return location ->
        server.open(ROOT + "cluster/" + location, server.credentials("writer", "secret"));
  }

  @Test
  void deniedAccessIsAFailureAndNotAnAbsence() throws IOException {
    try (ObjectStore wrongSecret =
            server.open(ROOT + "denied", server.credentials("writer", "hunter2"));
        ObjectStore readOnly =
            server.open(ROOT + "denied", server.credentials("reader", "secret"))) {
      assertThatThrownBy(() -> wrongSecret.get("a/1"))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(
              "cannot read 's3://backups/denied/a/1'", "403, SignatureDoesNotMatch")
          .hasMessageNotContaining("hunter2");
      assertThatThrownBy(() -> readOnly.put("a/1", CONTENT))
          .hasMessageContaining("403, AccessDenied");
      assertThat(readOnly.get("a/1")).isEmpty();
    }
  }

  @Test
  void privateCaMustBeNamedAndDoesNotReplaceTheCheckOfTheHostName() throws IOException {
    List<String> flags = server.tlsFlags();
    List<String> withoutCa = flags.stream().filter(flag -> !flag.contains("-ca-file=")).toList();
    List<String> otherName =
        flags.stream().map(flag -> flag.replace("//127.0.0.1", "//localhost")).toList();

    try (ObjectStore trusting = SeaweedFs.open(ROOT + "tls", flags);
        ObjectStore distrusting = SeaweedFs.open(ROOT + "tls", withoutCa);
        ObjectStore misnamed = SeaweedFs.open(ROOT + "tls", otherName)) {
      trusting.put("a/1", CONTENT);

      assertThat(trusting.get("a/1")).contains(CONTENT);
      assertThatThrownBy(() -> distrusting.get("a/1"))
          .hasMessageContainingAll("signed by unknown authority", "--archive-s3-ca-file");
      assertThatThrownBy(() -> misnamed.get("a/1")).hasMessageContaining("localhost");
    }
  }

  @Test
  @Tag("soak")
  void toolTrustsTheCasOfTheSystem() throws Exception {
    List<String> command =
        Stream.concat(
                Stream.of(Cairnutl.PROGRAM, "archive", "list", "--archive-url=" + ROOT + "system"),
                server.tlsFlags().stream().filter(flag -> !flag.contains("-ca-file=")))
            .toList();
    Map<String, String> environment = new HashMap<>(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
    assertThat(ServerProcess.run(null, environment, command).lines())
        .asString()
        .contains("signed by unknown authority");

    environment.put("SSL_CERT_FILE", server.caFile().toString());

    assertThat(ServerProcess.run(null, environment, command).lines())
        .asString()
        .contains("there is no archive at");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./dot",
        "up/../down",
        "/twice//",
        "a%20b+c",
        "100%25",
        "d%C3%A9j%C3%A0",
        "a&b=c;d",
        "back%5Cslash"
      })
  @Tag("soak")
  void objectUnderAnOddPrefixIsListedAndRead(String prefix) throws IOException {
    List<String> names = new ArrayList<>();
    try (ObjectStore writer = server.open(ROOT + prefix, server.credentials("writer", "secret"));
        ObjectStore reader = server.open(ROOT + prefix, server.credentials("writer", "secret"))) {
      writer.put("a/1", CONTENT);
      reader.list("a/", "a/0", names::add);

      assertThat(names).containsExactly("a/1");
      assertThat(reader.get("a/1")).contains(CONTENT);
    }
  }

  @Test
  void missingBucketIsAFailureAndNotAnAbsence() throws IOException {
    try (ObjectStore store =
        server.open("s3://no-such-bucket/x", server.credentials("writer", "secret"))) {
      assertThatThrownBy(() -> store.list("", "", _ -> true)).hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  @Tag("soak")
  void changedCredentialsFileAppliesToTheNextRequest() throws IOException {
    Path credentials = server.credentials("writer", "expired");
    try (ObjectStore store = server.open(ROOT + "rotated/", credentials)) {
      assertThatThrownBy(() -> store.put("a/1", CONTENT)).isInstanceOf(IOException.class);

      Files.copy(
          server.credentials("writer", "secret"), credentials, StandardCopyOption.REPLACE_EXISTING);
      store.put("a/1", CONTENT);

      assertThat(store.get("a/1")).contains(CONTENT);
    }
  }
}
