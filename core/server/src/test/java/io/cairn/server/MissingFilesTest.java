// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.environment.FreePorts;
import io.cairn.kernel.Kernel;
import io.cairn.member.StartResult;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.cairn.virtualtime.VirtualLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * A member that has run either recovers everything or refuses to start, whichever of its files are
 * deleted or emptied. {@code WalTest} tries the subsets of a longer log's segments.
 *
 * <p>The rows cover each backend, each {@link Past} and both locations of the log. With {@code
 * -Dcairn.exhaustive=true} they cover all combinations, which takes minutes.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class MissingFilesTest {
  private static final int WRITES = 20;
  private static final String ANY_PORT = "http://127.0.0.1:0";

  /**
   * A joined member that has lost its identity first queries its cluster. In this test the cluster
   * is down.
   */
  private static final String REFUSAL =
      "(?is).*(restore|add it again|mounted|cannot fetch cluster info).*";

  /** How the member obtained its state. */
  enum Past {
    ALONE,
    RESTORED,
    /** The member has founded a cluster, which another member has joined. */
    CLUSTERED,
    /** The member has joined a cluster and installed a snapshot. */
    INSTALLED
  }

  record Row(String backend, Past past, boolean hasWalDir) {}

  static final List<Row> ROWS =
      Boolean.getBoolean("cairn.exhaustive")
          ? allRows()
          : List.of(
              new Row("rocksdb", Past.ALONE, false),
              new Row("lmdb", Past.INSTALLED, false),
              new Row("sqlite", Past.RESTORED, false),
              new Row("memory", Past.CLUSTERED, true));

  @TempDir Path scratch;

  /** The options of the member under test. */
  private List<String> options = List.of();

  private static List<Row> allRows() {
    List<Row> rows = new ArrayList<>();
    for (boolean hasWalDir : new boolean[] {false, true}) {
      for (Past past : Past.values()) {
        Stream.of("rocksdb", "lmdb", "sqlite")
            .forEach(backend -> rows.add(new Row(backend, past, hasWalDir)));
      }
      // In other cases this backend has nothing to recover, even with all of its files.
      rows.add(new Row("memory", Past.CLUSTERED, hasWalDir));
    }
    return rows;
  }

  @ParameterizedTest
  @FieldSource("ROWS")
  void memberRecoversEverythingOrRefusesToStart(Row row) throws Exception {
    run(row);
    StoredMember stored = new StoredMember(scratch.resolve("tested"));
    String whole = recover("no damage").orElseThrow();
    assertThat(whole).contains("revision " + (1 + WRITES));
    stored.restore();

    for (List<Path> parts : damages(row)) {
      for (boolean deletes : new boolean[] {true, false}) {
        stored.restore();
        for (Path part : parts) {
          if (deletes) {
            StoredMember.delete(part);
          } else {
            StoredMember.empty(part);
          }
        }
        String damage = (deletes ? "deleted " : "emptied ") + parts;
        if (isNew(row)) {
          continue;
        }
        recover(damage).ifPresent(found -> assertThat(found).as(damage).isEqualTo(whole));
      }
    }
  }

  /**
   * Returns the sets of paths to damage. These include every subset of the data directory's parts.
   * Each log file also appears alone and with the engine directory, and each engine file alone and
   * with the log directory.
   */
  private List<List<Path>> damages(Row row) throws IOException {
    Path member = scratch.resolve("tested/data/member");
    Path log = member.resolve("wal");
    Path engine = member.resolve(Files.readString(member.resolve("CURRENT")).strip());
    assertThat(engine).hasFileName(row.past() == Past.INSTALLED ? "engine-2" : "engine-1");
    List<Path> parts =
        new ArrayList<>(List.of(member.resolve("FORMAT"), member.resolve("CURRENT"), log, engine));
    if (row.hasWalDir()) {
      parts.add(log.toRealPath());
    }
    List<List<Path>> damages = new ArrayList<>();
    for (int subset = 1; subset < 1 << parts.size(); subset++) {
      List<Path> chosen = new ArrayList<>();
      for (int i = 0; i < parts.size(); i++) {
        if ((subset >> i & 1) != 0) {
          chosen.add(parts.get(i));
        }
      }
      damages.add(chosen);
    }
    List<Path> logFiles = list(log);
    for (Path file : logFiles) {
      damages.add(List.of(file));
      damages.add(List.of(file, engine));
    }
    List<Path> segments = logFiles.stream().filter(file -> !file.endsWith("PEERS")).toList();
    damages.add(Stream.concat(segments.stream(), Stream.of(engine)).toList());
    list(engine).forEach(file -> damages.add(List.of(file)));
    return damages;
  }

  /** Whether the data directory is indistinguishable from that of a new member. */
  private boolean isNew(Row row) throws IOException {
    Path log = scratch.resolve("tested/log");
    return list(scratch.resolve("tested/data/member")).stream()
            .allMatch(file -> file.endsWith("LOCK"))
        && !(row.hasWalDir() && Files.exists(log) && !list(log).isEmpty());
  }

  /** Returns what a start recovers, which needs no peers, unless it is duly refused. */
  private Optional<String> recover(String damage) throws Exception {
    ServerConfig config = Configuration.read(options, Map.of()).resolve();
    CompletableFuture<String> found = new CompletableFuture<>();
    CompletableFuture<Server> created = new CompletableFuture<>();
    EventLog log =
        new VirtualLog(event -> {
          if (event.message().equals("now serving peer traffic")) {
            found.complete(describe((Kernel) created.join().store()));
          }
        });
    Server server = Server.of(config, log);
    created.complete(server);
    StartResult result = server.attempt(Optional.empty(), found);
    server.stop();
    switch (result) {
      case StartResult.Refused refused -> assertThat(refused.message()).as(damage).matches(REFUSAL);
      case StartResult.Restart restart -> assertThat(restart.reason()).as(damage).matches(REFUSAL);
      default -> {
        assertThat(found).as(damage).isCompleted();
        return Optional.of(found.join());
      }
    }
    return Optional.empty();
  }

  private static String describe(Kernel kernel) {
    return "revision %d, %d members"
        .formatted(
            kernel.published().state().revision(), kernel.members().membership().members().size());
  }

  /** Takes the member through the row's {@link Past}, and leaves the member stopped. */
  private void run(Row row) throws Exception {
    String own = freeUrl();
    String other = freeUrl();
    List<String> placed = new ArrayList<>(List.of("--backend=" + row.backend()));
    if (row.hasWalDir()) {
      placed.add("--wal-dir=" + scratch.resolve("tested/log"));
    }
    String both = "tested=" + own + ",other=" + other;
    boolean joins = row.past() == Past.INSTALLED;
    List<String> origin = origin("tested", own, joins ? both : "tested=" + own, placed);
    options = server(origin, joins);
    switch (row.past()) {
      case ALONE -> {
        try (EmbeddedServer tested = start(options)) {
          write(tested);
        }
      }
      case RESTORED -> {
        restore(origin, row.backend());
        start(options).close();
      }
      case CLUSTERED -> {
        try (EmbeddedServer tested = start(options)) {
          var _ = done(tested.store().cluster().add(Caller.LOCAL, List.of(other), false));
          try (var _ =
              start(server(origin("other", other, both, List.of("--backend=memory")), true))) {
            write(tested);
          }
        }
      }
      case INSTALLED -> {
        // The log of a restored member does not reach back to the first entry.
        List<String> first = origin("other", other, "other=" + other, List.of("--backend=lmdb"));
        restore(first, "lmdb");
        try (EmbeddedServer leader = start(server(first, false))) {
          var _ = done(leader.store().cluster().add(Caller.LOCAL, List.of(own), true));
          start(options).close();
        }
      }
    }
    // The port was only needed to reach the member.
    options = Stream.concat(options.stream(), Stream.of("--listen-peer-urls=" + ANY_PORT)).toList();
  }

  private List<String> origin(String name, String url, String cluster, List<String> more) {
    return Stream.concat(
            Stream.of(
                "--initial-advertise-peer-urls=" + url,
                "--name=" + name,
                "--data-dir=" + scratch.resolve(name).resolve("data"),
                "--initial-cluster=" + cluster),
            more.stream())
        .toList();
  }

  private static List<String> server(List<String> origin, boolean joins) {
    return Stream.concat(
            origin.stream(),
            Stream.of(
                origin.getFirst().replace("initial-advertise", "listen"),
                "--initial-cluster-state=" + (joins ? "existing" : "new"),
                "--listen-client-urls=" + ANY_PORT,
                "--advertise-client-urls=" + ANY_PORT,
                "--unsafe-no-fsync",
                "--log-outputs=/dev/null"))
        .toList();
  }

  /** Restores a backup of a store with all writes. */
  private void restore(List<String> origin, String backend) throws Exception {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    String source = "--data-dir=" + scratch.resolve("source");
    try (EmbeddedServer server =
        start(
            List.of(source, "--backend=memory", "--unsafe-no-fsync", "--log-outputs=/dev/null"))) {
      write(server);
      try (BackupStream stream = done(server.store().maintenance().backup(Caller.LOCAL))) {
        BackupStream.Chunk chunk;
        do {
          chunk = done(stream.next());
          backup.write(chunk.data().array(), chunk.data().offset(), chunk.data().length());
        } while (!chunk.last());
      }
    }
    Path file = Files.write(scratch.resolve("backup.db"), backup.toByteArray());
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream terminal = new PrintStream(output, true, StandardCharsets.UTF_8);
    ToolParts parts =
        new ToolParts(Plugins.of(Distribution.installed().plugins())::withDropIns, Map.of());
    Cairnutl tool =
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(terminal, terminal));
    Stream<String> command =
        Stream.of(
            "snapshot", "restore", file.toString(), "--bump-revision=0", "--backend=" + backend);
    int status = tool.run(Stream.concat(command, origin.stream()).toList());
    assertThat(status).as(output.toString(StandardCharsets.UTF_8)).isZero();
  }

  private static EmbeddedServer start(List<String> options) throws StartException {
    return EmbeddedServer.start(options.toArray(String[]::new));
  }

  private static void write(EmbeddedServer server) {
    for (int i = 0; i < WRITES; i++) {
      PutRequest put = PutRequest.of(Bytes.utf8("key " + i), Bytes.utf8("value"));
      var _ = done(server.store().kv().put(Caller.LOCAL, put));
    }
  }

  private static <R> R done(CompletionStage<R> stage) {
    return stage.toCompletableFuture().join();
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + FreePorts.next();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}
