// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Combines each way in which a store begins with each way of giving users, and restarts the member
 * after each step. A migration from etcd begins with {@link Beginning#SNAPSHOT_RESTORE}.
 */
@Tag("slow")
final class FirstUseTest {
  private static final Caller ANONYMOUS = new Caller(null, null, false, false, Caller.Call.ENDLESS);

  enum Beginning {
    NEW(false),
    SNAPSHOT_RESTORE(false),
    ARCHIVE_RESTORE(false),
    INITIAL_RESTORE_OF_FILE(false),
    INITIAL_RESTORE_OF_ARCHIVE(false),
    RESTORED_BY_R6(false),
    MIGRATED_BEFORE_USE(false),
    MIGRATED_AFTER_USE(true),
    JOINED(true),
    UPGRADED(true),
    UPGRADED_AFTER_A_KILL(true);

    final boolean hasServed;

    Beginning(boolean hasServed) {
      this.hasServed = hasServed;
    }
  }

  enum Users {
    PASSWORD,
    PASSWORD_FILE,
    USERS_FILE
  }

  /** What happens between the beginning and the start with users. */
  enum Then {
    NOTHING,
    FAILED_START,
    SERVES,
    SERVES_A_WRITE
  }

  record Row(Beginning beginning, Then then, Users users) {}

  @TempDir static Path source;
  @TempDir Path directory;

  private final List<String> options = new ArrayList<>();
  private final List<EmbeddedServer> peers = new ArrayList<>();

  static List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (Beginning beginning : Beginning.values()) {
      for (Users users : Users.values()) {
        rows.add(new Row(beginning, Then.NOTHING, users));
        if (!beginning.hasServed) {
          rows.add(new Row(beginning, Then.SERVES, users));
        }
      }
      if (beginning == Beginning.NEW) {
        rows.add(new Row(beginning, Then.SERVES_A_WRITE, Users.PASSWORD));
      }
      if (beginning != Beginning.JOINED) {
        rows.add(new Row(beginning, Then.FAILED_START, Users.PASSWORD));
      }
    }
    return rows;
  }

  /** Each beginning with a password, and one beginning with everything. */
  static Stream<Row> rowsOfTheGate() {
    return rows().stream()
        .filter(row ->
            row.beginning() == Beginning.SNAPSHOT_RESTORE
                || (row.users() == Users.PASSWORD && row.then() != Then.FAILED_START));
  }

  @BeforeAll
  static void writeSources() throws Exception {
    Files.writeString(source.resolve("password"), "secret");
    Files.writeString(source.resolve("users"), "users: {root: {password-file: password}}");
    String archive = "--archive-url=" + Files.createDirectory(source.resolve("archive")).toUri();
    try (EmbeddedServer server = start(source.resolve("data"), List.of(archive))) {
      put(server);
      // The test's timeout limits the wait.
      while (!SmallDistributionRestoreTest.tool(
              Distribution.installed(), "archive", "get", "k", archive)
          .contains("k\nv")) {
        var _ = new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS);
      }
    }
    tool("archive", "export", source + "/backup.db", archive);
  }

  @AfterEach
  void stopPeers() {
    peers.forEach(EmbeddedServer::close);
  }

  @Tag("soak")
  @ParameterizedTest
  @MethodSource("rows")
  void ruleHoldsForEveryRow(Row row) throws Exception {
    passwordClosesOnlyAStoreThatHasNotServed(row);
  }

  @ParameterizedTest
  @MethodSource("rowsOfTheGate")
  void passwordClosesOnlyAStoreThatHasNotServed(Row row) throws Exception {
    begin(row.beginning());
    String users =
        switch (row.users()) {
          case PASSWORD -> "--root-password=secret";
          case PASSWORD_FILE -> "--root-password-file=" + source.resolve("password");
          case USERS_FILE -> "--initial-users-file=" + source.resolve("users");
        };
    switch (row.then()) {
      case NOTHING -> {}
      case FAILED_START ->
          assertThatThrownBy(() -> isOpen(users, "--max-request-bytes=100"))
              .hasMessageContaining(
                  row.beginning().hasServed ? "the store is open" : "--max-request-bytes");
      case SERVES -> assertThat(isOpen()).isTrue();
      case SERVES_A_WRITE -> {
        try (EmbeddedServer server = start(directory.resolve("data"), options)) {
          put(server);
        }
      }
    }
    // A store is not in use until it has had a key.
    Then firstUse = row.beginning() == Beginning.NEW ? Then.SERVES_A_WRITE : Then.SERVES;
    boolean hasServed = row.beginning().hasServed || row.then() == firstUse;
    boolean closes = !hasServed || row.users() == Users.USERS_FILE;

    for (int start = 0; start < 2; start++) {
      if (closes) {
        assertThat(isOpen(users)).isFalse();
      } else {
        assertThatThrownBy(() -> isOpen(users)).hasMessageContaining("the store is open");
      }
    }
    assertThat(isOpen()).isEqualTo(!closes);
  }

  private void begin(Beginning beginning) throws Exception {
    String data = "--data-dir=" + directory.resolve("data");
    switch (beginning) {
      case NEW -> {}
      case SNAPSHOT_RESTORE ->
          tool("snapshot", "restore", source + "/backup.db", data, "--backend=lmdb");
      case ARCHIVE_RESTORE ->
          tool(
              "archive", "restore", "--archive-url=" + source + "/archive", data, "--backend=lmdb");
      case INITIAL_RESTORE_OF_FILE ->
          options.add("--initial-restore=" + copy(source.resolve("backup.db"), "backup.db"));
      case INITIAL_RESTORE_OF_ARCHIVE ->
          options.addAll(
              List.of(
                  "--initial-restore=archive",
                  "--archive-url=" + copy(source.resolve("archive"), "archive")));
      case MIGRATED_BEFORE_USE, MIGRATED_AFTER_USE -> {
        tool("snapshot", "restore", source + "/backup.db", data, "--backend=sqlite");
        if (beginning.hasServed) {
          assertThat(isOpen("--backend=sqlite")).isTrue();
        }
        tool("migrate", data, "--from=sqlite", "--to=lmdb");
      }
      case JOINED -> join();
      case RESTORED_BY_R6 -> unpack("restored");
      case UPGRADED -> unpack("stopped");
      case UPGRADED_AFTER_A_KILL -> unpack("killed");
    }
  }

  private void join() throws Exception {
    String first = "http://127.0.0.1:" + FreePorts.next();
    String second = "http://127.0.0.1:" + FreePorts.next();
    EmbeddedServer founder = start(directory.resolve("founder"), member("a", first, "a=" + first));
    peers.add(founder);
    put(founder);
    founder.store().cluster().add(Caller.LOCAL, List.of(second), true).toCompletableFuture().join();
    options.addAll(member("b", second, "a=" + first + ",b=" + second));
    options.add("--initial-cluster-state=existing");
  }

  private static List<String> member(String name, String url, String cluster) {
    return List.of(
        "--name=" + name,
        "--listen-peer-urls=" + url,
        "--initial-advertise-peer-urls=" + url,
        "--initial-cluster=" + cluster);
  }

  /**
   * R6 restored three directories. It served from two, without a write, and was killed in one. That
   * engine has lost its unsynced commits, so only the log shows the run.
   */
  private void unpack(String name) throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(
            Path.of("src/test/resources/io/cairn/server/r6-directories.zip"))) {
      var _ = copy(zip.getPath(name), "data");
    }
    options.add("--backend=sqlite");
  }

  private Path copy(Path from, String name) throws IOException {
    Path target = directory.resolve(name);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(from.relativize(file).toString()));
      }
    }
    return target;
  }

  /** Starts the member, tries a read without a user, and stops the member. */
  private boolean isOpen(String... more) throws StartException {
    try (EmbeddedServer server =
        start(
            directory.resolve("data"), Stream.concat(options.stream(), Stream.of(more)).toList())) {
      // A learner would refuse the read.
      (peers.isEmpty() ? server : peers.getFirst())
          .store()
          .kv()
          .range(ANONYMOUS, RangeRequest.of(KeyRange.ALL))
          .toCompletableFuture()
          .join();
      return true;
    } catch (CompletionException e) {
      assertThat(e)
          .cause()
          .isInstanceOfSatisfying(
              StoreException.class,
              refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.UserEmpty()));
      return false;
    }
  }

  private static EmbeddedServer start(Path data, List<String> more) throws StartException {
    Stream<String> common =
        Stream.of(
            "--data-dir=" + data,
            "--backend=lmdb",
            "--bcrypt-cost=4",
            "--log-outputs=/dev/null",
            "--unsafe-no-fsync");
    return EmbeddedServer.start(Stream.concat(common, more.stream()).toArray(String[]::new));
  }

  private static void put(EmbeddedServer server) {
    server
        .store()
        .kv()
        .put(ANONYMOUS, PutRequest.of(Bytes.utf8("k"), Bytes.utf8("v")))
        .toCompletableFuture()
        .join();
  }

  private static void tool(String... arguments) {
    assertThat(SmallDistributionRestoreTest.tool(Distribution.installed(), arguments))
        .startsWith("exit 0");
  }
}
