// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Distributions without a durable backend, or without Raft, restore backups and archives. */
final class SmallDistributionRestoreTest {
  private static final Distribution RAFT = without("rocksdb", "lmdb", "sqlite", "postgres");
  private static final Distribution POSTGRES = without("rocksdb", "lmdb", "sqlite", "raft");

  @TempDir static Path source;
  private static List<Bytes> written = List.of();

  @TempDir Path data;

  @BeforeAll
  static void writeArchiveAndBackup() throws Exception {
    Files.createDirectory(source.resolve("archive"));
    try (EmbeddedServer server =
        EmbeddedServer.start(
            RAFT, "--data-dir=" + source.resolve("data"), "--log-level=fatal", archive())) {
      for (String key : List.of("a", "b", "a", "last")) {
        PutRequest put = PutRequest.of(Bytes.utf8(key), Bytes.utf8("stored"));
        server.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
      }
      written = content(server);
      // The test's timeout limits the wait.
      while (!tool(RAFT, "archive", "get", "last", archive()).contains("last\nstored")) {
        var _ = new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS);
      }
    }
    assertThat(tool(RAFT, "archive", "export", backup(), archive())).startsWith("exit 0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "archive"})
  void memberWithoutADurableBackendServesTheRestoredKeys(String kind) throws Exception {
    restore(RAFT, kind);

    try (EmbeddedServer server =
        EmbeddedServer.start(RAFT, "--data-dir=" + data, "--log-level=fatal")) {
      assertThat(content(server)).hasSize(3).isEqualTo(written);
    }
  }

  /** {@code RestoreIT} starts such a directory on a real database. */
  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "archive"})
  void restoreForASharedLogNeedsNoDatabase(String kind) {
    restore(POSTGRES, kind);

    assertThat(data.resolve("member/engine-1/RESTORED")).isNotEmptyFile();
    assertThat(data.resolve("member/wal")).doesNotExist();
  }

  @Test
  void unknownConsensusEngineIsRefusedWithTheChoices() {
    assertThat(
            tool(
                POSTGRES,
                "snapshot",
                "restore",
                backup(),
                "--data-dir=" + data,
                "--consensus=raft"))
        .contains("exit 1", "[postgres]");
    assertThat(data).isEmptyDirectory();
  }

  private void restore(Distribution distribution, String kind) {
    String from = kind.equals("archive") ? archive() : backup();
    assertThat(tool(distribution, kind, "restore", from, "--data-dir=" + data))
        .startsWith("exit 0");
  }

  private static String archive() {
    return "--archive-url=" + source.resolve("archive").toUri();
  }

  private static String backup() {
    return source.resolve("backup.db").toString();
  }

  /** Returns the encoded keys with their values and revisions. */
  private static List<Bytes> content(EmbeddedServer server) {
    var all = server.store().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL));
    return List.copyOf(all.toCompletableFuture().join().kvs());
  }

  static String tool(Distribution distribution, String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
    ToolParts parts = new ToolParts(Plugins.of(distribution.plugins())::withDropIns, Map.of());
    int status =
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(stream, stream))
            .run(List.of(arguments));
    return "exit " + status + "\n" + output.toString(StandardCharsets.UTF_8);
  }

  private static Distribution without(String... names) {
    return () ->
        Distribution.installed().plugins().stream()
            .filter(plugin -> !List.of(names).contains(plugin.descriptor().name()))
            .collect(Collectors.toSet());
  }
}
