// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class S3StoreTest {
  /** More bytes than the network can buffer for a server that does not read. */
  private static final int OBJECT_BYTES = 32 << 20;

  @Test
  void interruptAbortsAnUploadThatTheServerDoesNotRead(@TempDir Path directory) throws Exception {
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id=a\naws_secret_access_key=b");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ObjectStore store =
            new GivenSettings(
                    Map.of(
                        S3ArchivePlugin.ENDPOINT,
                        "http://127.0.0.1:" + server.getLocalPort(),
                        S3ArchivePlugin.CREDENTIALS_FILE,
                        credentials.toString()))
                .open("s3://bucket")) {
      FutureTask<Boolean> upload =
          new FutureTask<>(() -> {
            store.put("a/1", Bytes.of(new byte[OBJECT_BYTES]));
            return true;
          });
      Thread uploader = Thread.ofPlatform().daemon().start(upload);
      try (Socket connection = server.accept()) {
        connection.setSoTimeout(30_000);
        connection.getInputStream().skipNBytes(100_000);

        uploader.interrupt();

        assertThat(upload)
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .withMessageContaining("interrupted");
        assertThat(connection.getInputStream().transferTo(OutputStream.nullOutputStream()))
            .isLessThan(OBJECT_BYTES - 100_000);
      }
    }
  }
}
