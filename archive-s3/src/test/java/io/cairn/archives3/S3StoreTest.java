// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class S3StoreTest {
  /** More bytes than the network can buffer for a server that does not read. */
  private static final int OBJECT_BYTES = 32 << 20;

  @Test
  @Tag("slow")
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
      Callable<Boolean> put =
          () -> {
            store.put("a/1", Bytes.of(new byte[OBJECT_BYTES]));
            return true;
          };
      try (ExecutorService uploaders = Executors.newCachedThreadPool()) {
        Future<Boolean> first = uploaders.submit(put);
        try (Socket _ = server.accept()) {
          // The first upload fills the socket's buffer while the second one computes its checksums.
          Future<Boolean> second = uploaders.submit(put);
          try (Socket _ = server.accept()) {
            uploaders.shutdownNow();

            for (Future<Boolean> upload : List.of(first, second)) {
              assertThat(upload)
                  .failsWithin(Duration.ofSeconds(30))
                  .withThrowableThat()
                  .withCauseInstanceOf(IOException.class);
            }
          }
        }
      }
    }
  }
}
