// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.archive.ArchiveConformance;
import io.cairn.conformancetests.archive.ArchiveFixture;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store keeps the contract on a real S3 server, and reports that server's refusals. */
final class S3StoreIT extends ArchiveConformance {
  private static final String ROOT = "s3://" + SeaweedFs.BUCKET + "/";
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
    return location -> server.settings("writer", "secret").open(ROOT + "cluster/" + location);
  }

  @Test
  void deniedAccessIsAFailureAndNotAnAbsence() throws IOException {
    try (ObjectStore wrongSecret = server.settings("writer", "hunter2").open(ROOT + "denied");
        ObjectStore readOnly = server.settings("reader", "secret").open(ROOT + "denied")) {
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
  void missingBucketIsAFailureAndNotAnAbsence() throws IOException {
    try (ObjectStore store = server.settings("writer", "secret").open("s3://no-such-bucket/x")) {
      assertThatThrownBy(() -> store.list("", "", _ -> true)).hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void changedCredentialsFileAppliesToTheNextRequest() throws IOException {
    GivenSettings settings = server.settings("writer", "expired");
    try (ObjectStore store = settings.open(ROOT + "rotated/")) {
      assertThatThrownBy(() -> store.put("a/1", CONTENT)).isInstanceOf(IOException.class);

      Files.copy(
          server.settings("writer", "secret").path(S3ArchivePlugin.CREDENTIALS_FILE).orElseThrow(),
          settings.path(S3ArchivePlugin.CREDENTIALS_FILE).orElseThrow(),
          StandardCopyOption.REPLACE_EXISTING);
      store.put("a/1", CONTENT);

      assertThat(store.get("a/1")).contains(CONTENT);
    }
  }
}
