// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.SnapshotRequest;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.decorator.ValueCodec;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server and its tools keep the rules D5 to D7. */
@Tag("slow")
final class DecoratedBackendTest {
  private static final Distribution PLAIN = Distribution.installed();
  private static final Distribution DECORATED =
      PLAIN.with(new Labelling("a")).with(new Labelling("b"));

  @TempDir Path directory;

  @Test
  void directoryOpensOnlyWithItsDecoratorsInTheirOrder() throws Exception {
    write("sqlite+a+b");

    for (String other : List.of("sqlite", "sqlite+a", "sqlite+b+a")) {
      assertThatThrownBy(() -> start(DECORATED, "data", other))
          .isInstanceOf(StartException.class)
          .hasMessageContainingAll("--backend=sqlite+a+b", "cairnutl migrate");
    }
    assertThatThrownBy(() -> start(PLAIN, "data", "sqlite+a+b"))
        .hasMessageContaining("decorator 'a'");
    assertThatThrownBy(() -> start(DECORATED, "data", "+a"))
        .hasMessageContaining("BACKEND+DECORATOR");
    assertThat(tool(PLAIN, "defrag", dataDir("data"))).contains("exit 1", "decorator 'a'");

    assertThat(directory.resolve("data/member")).isDirectoryNotContaining("glob:**.damaged");
    assertThat(engineFiles("data")).contains("<a><b>");
    assertThat(tool(DECORATED, "defrag", dataDir("data"))).startsWith("exit 0");
    assertServes("data", "sqlite+a+b");
  }

  @Test
  @Tag("soak")
  void migrationAddsAndRemovesADecorator() throws Exception {
    write("sqlite");

    assertThat(tool(DECORATED, "migrate", dataDir("data"), "--from=sqlite", "--to=sqlite+a"))
        .startsWith("exit 0");
    assertThat(engineFiles("data")).contains("<a>");
    assertServes("data", "sqlite+a");

    assertThat(tool(DECORATED, "migrate", dataDir("data"), "--from=sqlite+a", "--to=lmdb"))
        .startsWith("exit 0");
    assertServes("data", "lmdb");
  }

  @Test
  @Tag("soak")
  void backupIsRestoredUnderOtherDecorators() throws Exception {
    write("sqlite+a");
    Path backup = directory.resolve("backup.db");
    try (EmbeddedServer server = start(DECORATED, "data", "sqlite+a");
        OutputStream file = Files.newOutputStream(backup)) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(
                  server.clientUrl().getAuthority(), InsecureChannelCredentials.create())
              .build();
      try {
        var parts =
            MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
        while (parts.hasNext()) {
          parts.next().getBlob().writeTo(file);
        }
      } finally {
        channel.shutdownNow();
      }
    }

    for (String backend : List.of("lmdb+b", "memory+b")) {
      assertThat(
              tool(
                  DECORATED,
                  "snapshot",
                  "restore",
                  backup.toString(),
                  dataDir(backend),
                  "--backend=" + backend))
          .startsWith("exit 0");
      assertServes(backend, backend);
    }
  }

  @Test
  void wrongKeyIsRefusedAndIsNotDamage() throws Exception {
    write("sqlite+a");
    Distribution wrong = PLAIN.with(new Labelling("a", "other"));

    assertThatThrownBy(() -> start(wrong, "data", "sqlite+a"))
        .hasCauseInstanceOf(StorageException.Failed.class)
        .hasMessageContainingAll("sqlite+a", "options");
    assertThat(tool(wrong, "defrag", dataDir("data"))).contains("exit 1", "options");
    assertServes("data", "sqlite+a");
  }

  private void write(String backend) throws StartException {
    try (EmbeddedServer server = start(DECORATED, "data", backend)) {
      server.client().put("key", "stored");
    }
  }

  private void assertServes(String data, String backend) throws StartException {
    try (EmbeddedServer server = start(DECORATED, data, backend)) {
      var all = server.store().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL));
      assertThat(all.toCompletableFuture().join().kvs())
          .map(record -> KeyValueFormat.decode(record).value().toUtf8())
          .containsExactly("stored");
    }
  }

  private String engineFiles(String data) throws IOException {
    Path member = directory.resolve(data).resolve("member");
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files =
        Files.list(member.resolve(Files.readString(member.resolve("CURRENT")).strip()))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return content.toString();
  }

  private EmbeddedServer start(Distribution distribution, String data, String backend)
      throws StartException {
    return EmbeddedServer.start(
        distribution, dataDir(data), "--backend=" + backend, "--log-level=fatal");
  }

  private String dataDir(String name) {
    return "--data-dir=" + directory.resolve(name);
  }

  private static String tool(Distribution distribution, String... arguments) {
    return SmallDistributionRestoreTest.tool(distribution, arguments);
  }

  /** Puts its key before each value. */
  private record Labelling(String name, String key) implements StorageDecorator, ValueCodec {
    Labelling(String name) {
      this(name, name);
    }

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          name, PluginDescriptor.Kind.DECORATOR, PluginDescriptor.SPI_VERSION, "labels");
    }

    @Override
    public StorageEngine open(StorageBackend backend, StorageOptions options) {
      return ValueCodec.wrap(backend.open(options), this);
    }

    @Override
    public Bytes encode(Table table, Bytes key, Bytes value) {
      byte[] stored = Arrays.copyOf(label().array(), label().length() + value.length());
      value.copyTo(stored, label().length());
      return Bytes.of(stored);
    }

    @Override
    public Bytes decode(Table table, Bytes key, Bytes stored) throws IOException {
      if (!stored.startsWith(label())) {
        throw new IOException("the label is missing");
      }
      return stored.slice(label().length(), stored.length());
    }

    private Bytes label() {
      return Bytes.utf8("<" + key + ">");
    }
  }
}
