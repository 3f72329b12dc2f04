// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restarts with a data directory that can safely be discarded. */
final class BeginAnewTest {
  @TempDir Path scratch;
  private Path logs = Path.of("unset");

  @BeforeEach
  void createDirectoryOfTheLog() throws Exception {
    logs = Files.createDirectory(scratch.resolve("logs"));
  }

  /** The log is refused after the member's identity has been written. */
  @Test
  void optionsMayChangeAfterAFailedFirstStart() throws Exception {
    Path foreign = Files.createFile(logs.resolve("0000000000000001.wal"));
    assertThatThrownBy(() -> start("--backend=lmdb", "--wal-dir=" + logs))
        .hasMessageContaining("holds the log of another member");

    try (EmbeddedServer server =
        start(
            "--backend=sqlite",
            "--name=m1",
            "--initial-advertise-peer-urls=http://127.0.0.1:23800",
            "--initial-cluster=m1=http://127.0.0.1:23800")) {
      put(server);
    }

    assertThat(foreign).exists();
  }

  @Test
  void memberThatKeepsNothingLeavesOtherFilesBesideItsLog() throws Exception {
    try (EmbeddedServer server = start("--backend=memory", "--wal-dir=" + logs)) {
      put(server);
    }
    Path notes = Files.createFile(logs.resolve("notes"));
    Path inFolder = Files.createFile(Files.createDirectory(logs.resolve("other")).resolve("data"));

    try (EmbeddedServer server = start("--backend=memory", "--wal-dir=" + logs)) {
      put(server);
    }

    assertThat(notes).exists();
    assertThat(inFolder).exists();
  }

  private EmbeddedServer start(String... options) throws StartException {
    Stream<String> standard =
        Stream.of("--data-dir=" + scratch.resolve("data"), "--log-outputs=/dev/null");
    return EmbeddedServer.start(Stream.concat(standard, Stream.of(options)).toArray(String[]::new));
  }

  private static void put(EmbeddedServer server) {
    PutRequest greeting = PutRequest.of(Bytes.utf8("greeting"), Bytes.utf8("hello"));
    server.store().kv().put(Caller.LOCAL, greeting).toCompletableFuture().join();
  }
}
