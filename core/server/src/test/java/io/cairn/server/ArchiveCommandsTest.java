// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreService;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server writes an encrypted archive into a directory, and {@code cairnutl} reads it. */
@Tag("slow")
final class ArchiveCommandsTest {
  @TempDir static Path source;

  /** A time after the last put and before the deletion. */
  private static Instant beforeDeletion;

  private static int hashBeforeDeletion;

  @TempDir Path directory;
  private Path archive;

  private record Run(int exitCode, String out, String err) {}

  /** Revisions 2 and 3 put two keys, and revision 4 deletes them. */
  @BeforeAll
  static void writeArchive() throws Exception {
    Files.writeString(source.resolve("key"), "3".repeat(64) + "\r\n");
    Path archive = Files.createDirectory(source.resolve("archive"));
    try (EmbeddedServer server = start(source.resolve("data"), archive)) {
      awaitBases(archive, 1);
      StoreService store = server.store();
      var _ = join(store.lease().grant(Caller.LOCAL, 7, 3600));
      var _ =
          join(
              store.kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8("/app/a"), Bytes.utf8("one"))));
      var _ =
          join(
              store
                  .kv()
                  .put(
                      Caller.LOCAL,
                      new PutRequest(
                          Bytes.utf8("/app/b"), Bytes.utf8("two"), 7, false, false, false)));
      hashBeforeDeletion = join(store.maintenance().hashKv(Caller.LOCAL, 0)).hash();
      // The archive records times to a tenth of a second.
      beforeDeletion = Instant.ofEpochMilli(System.currentTimeMillis() + 100);
      await(() -> System.currentTimeMillis() > beforeDeletion.toEpochMilli());
      var _ = join(store.kv().delete(Caller.LOCAL, new DeleteRequest(KeyRange.ALL, false)));
      await(() ->
          files(archive).stream().anyMatch(file -> file.toString().matches(".*deltas/\\d+-4-.*")));
    }
  }

  @BeforeEach
  void copyArchive() throws IOException {
    archive = directory.resolve("the archive");
    for (Path file : files(source.resolve("archive"))) {
      Path copy = archive.resolve(source.resolve("archive").relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }

  private static EmbeddedServer start(Path data, Path archive, String... more)
      throws StartException {
    Stream<String> usual =
        Stream.of(
            "--data-dir=" + data,
            "--backend=lmdb",
            "--log-level=fatal",
            "--archive-url=" + archive.toUri(),
            "--archive-key-file=" + source.resolve("key"));
    return EmbeddedServer.start(Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> all = Files.find(root, 9, (_, attributes) -> attributes.isRegularFile())) {
      return all.sorted().toList();
    } catch (UncheckedIOException renamedMeanwhile) {
      return files(root);
    }
  }

  private static void awaitBases(Path archive, int count) throws Exception {
    await(() ->
        files(archive).stream().filter(file -> file.toString().endsWith(".base")).count() >= count);
  }

  /** Waits for the condition. The test's timeout limits the wait. */
  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      var _ = new CountDownLatch(1).await(20, TimeUnit.MILLISECONDS);
    }
  }

  private Run run(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ToolParts parts =
        new ToolParts(
            Plugins.of(Distribution.installed().plugins())::withDropIns,
            Map.of(
                "ETCD_ARCHIVE_URL",
                archive.toString(),
                "ETCD_ARCHIVE_KEY_FILE",
                source.resolve("key").toString()));
    Terminal terminal =
        new Terminal(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    int exitCode =
        new Cairnutl(parts, new RestoredFounding(parts), terminal).run(List.of(arguments));
    return new Run(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private Run ok(String... arguments) {
    Run run = run(arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run;
  }

  private Run undo(EmbeddedServer server, String... options) {
    return ok(undoArguments(server, options));
  }

  /** The default time limits are too short for a starved machine. */
  private static String[] undoArguments(EmbeddedServer server, String... options) {
    String common =
        "undo /app/ --dial-timeout=2m --command-timeout=2m --endpoints=" + server.clientUrl();
    return Stream.concat(Stream.of(common.split(" ")), Stream.of(options)).toArray(String[]::new);
  }

  private String error(String... arguments) {
    Run run = run(arguments);
    assertThat(run.exitCode()).as(run.out()).isNotZero();
    return run.err();
  }

  @Test
  void undoWritesTheKeysOfAnotherClusterOnlyIfItIsToldTo() throws Exception {
    try (EmbeddedServer other =
        EmbeddedServer.start(
            "--data-dir=" + directory.resolve("other"),
            "--backend=memory",
            "--initial-cluster-token=other",
            "--log-level=fatal")) {
      String url = "--archive-url=" + archive.toUri();

      Run list = undo(other, url);
      Run state = undo(other, url, "--rev=3");
      String file = directory.resolve("backup.db").toString();
      ok("archive", "export", file, "--backend=lmdb");
      String record = "--record=" + directory.resolve("record");
      for (String copy : List.of(url, "--backup=" + file)) {
        assertThat(error(undoArguments(other, copy, "--deleted=4", "--apply", record)))
            .contains("--allow-other-cluster");
      }
      assertThat(other.client().list(Keys.prefix("/app/")).toMap()).isEmpty();
      var _ = undo(other, url, "--deleted=4", "--apply", record, "--allow-other-cluster");

      assertThat(list.out()).contains("--deleted 4\n").doesNotContain("unknown");
      assertThat(List.of(list, state)).allMatch(run -> run.out().contains("another cluster"));
      assertThat(other.client().list(Keys.prefix("/app/")).toMap())
          .isEqualTo(Map.of("/app/a", "one"));
    }
  }

  @Test
  void undoReadsADeletionThatTheClusterHasCompacted() throws Exception {
    Path own = Files.createDirectory(directory.resolve("own"));
    try (EmbeddedServer server = start(directory.resolve("data"), own)) {
      awaitBases(own, 1);
      CairnClient store = server.client();
      store.put("/app/a", "one");
      store.delete("/app/a");
      store.compact(store.put("/other", "one"));
      store.put("/other", "two");
      await(() ->
          files(own).stream().anyMatch(file -> file.toString().matches(".*deltas/\\d+-5-.*")));

      Run preview = undo(server, "--deleted=3", "--archive-url=" + own.toUri());

      assertThat(preview.out()).contains("to restore: 1");
      assertThat(preview.out() + preview.err()).doesNotContain("another cluster", "Warning");
    }
  }

  @Test
  void getPrintsDeletedKeys() {
    assertThat(ok("archive", "get", "--prefix", "/app/", "--at", beforeDeletion.toString()).out())
        .isEqualTo("/app/a\none\n/app/b\ntwo\n");
    assertThat(ok("archive", "get", "/app/a", "--rev=2", "--print-value-only").out())
        .isEqualTo("one\n");
    assertThat(ok("archive", "get", "/app/b", "--rev=3", "-w", "json").out())
        .contains("\"value\":\"dHdv\",\"lease\":7}");
    assertThat(ok("archive", "get", "", "--prefix").out()).isEmpty();
  }

  @Test
  void verifyPrintsTheMembersHashAndIsListed() throws IOException {
    Path scratch = Files.createDirectory(directory.resolve("scratch"));
    assertThat(ok("archive", "list").out())
        .contains("last verified: never", "restorable  revisions 1 to 4, from");

    Run verified =
        ok(
            "archive",
            "verify",
            "--to-revision=3",
            "--all",
            "--backend=lmdb",
            "--scratch-dir=" + scratch);

    assertThat(verified.out())
        .startsWith(Integer.toUnsignedString(hashBeforeDeletion) + ", 3, -1, 2, ");
    assertThat(verified.err()).contains("(100%), step 4 of 4");
    assertThat(scratch).isEmptyDirectory();
    assertThat(ok("archive", "list", "-w", "json").out())
        .contains("\"verified\":\"2", "\"lastRevision\":4");
  }

  @Test
  void exportIsABackupOfThatMoment() {
    String file = directory.resolve("backup.db").toString();

    ok("archive", "export", file, "--to-time", beforeDeletion.toString(), "--backend=lmdb");

    assertThat(ok("hashkv", file).out())
        .isEqualTo(Integer.toUnsignedString(hashBeforeDeletion) + ", 3, -1\n");
    ok("snapshot", "restore", file, "--backend=lmdb", "--data-dir=" + directory.resolve("data"));
    assertThat(error("archive", "export", file)).contains("exists; choose another name");
  }

  @Test
  void restoredMemberServesAndLeavesTheOriginalTimelineAlone() throws Exception {
    List<Path> original = files(archive);
    Path data = directory.resolve("data");

    ok("archive", "restore", "--to-revision=3", "--backend=lmdb", "--data-dir=" + data);

    try (EmbeddedServer server = start(data, archive)) {
      RangeResult all =
          join(server.store().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL)));
      assertThat(all.header().revision()).isGreaterThan(4);
      assertThat(all.kvs()).map(kv -> KeyValueFormat.decode(kv).lease()).containsExactly(0L, 7L);
      var _ = join(server.store().lease().revoke(Caller.LOCAL, 7));
      awaitBases(archive, 2);
    }
    Path timeline = archive.resolve(archive.relativize(original.getFirst()).getName(0));
    assertThat(files(timeline)).isEqualTo(original);
    assertThat(error("archive", "get", "/app/a"))
        .contains("several clusters have written to this archive");
    assertThat(ok("archive", "get", "/app/a", "--timeline=newest").err())
        .contains("if that was a drill");
    assertThat(
            ok("archive", "get", "/app/a", "--rev=2", "--timeline=" + timeline.getFileName()).out())
        .contains("one");
  }

  @Test
  void clustersThatRanAtTheSameTimeAreBothVerifiedAndNeitherIsTheNewest() throws Exception {
    Path original = archive.resolve(archive.relativize(files(archive).getFirst()).getName(0));
    Path drill = directory.resolve("drill");
    ok("archive", "restore", "--backend=lmdb", "--data-dir=" + drill);
    try (EmbeddedServer server = start(drill, archive)) {
      awaitBases(archive, 2);
      sight(original, 4);
      server.client().put("test", "data");
    }

    Path data = directory.resolve("data");
    assertThat(error("archive", "restore", "--timeline=newest", "--data-dir=" + data))
        .contains("none is the newest", original.getFileName().toString());
    assertThat(data).doesNotExist();
    assertThat(ok("archive", "verify", "--timeline=newest", "--backend=lmdb").out())
        .hasLineCount(2);
    assertThat(ok("archive", "list").out()).doesNotContain("never");
  }

  @Test
  void archiveThatIsKnownToBeBehindIsUsedOnlyAtANamedRevision() throws IOException {
    sight(archive.resolve(archive.relativize(files(archive).getFirst()).getName(0)), 9);
    String data = "--data-dir=" + directory.resolve("data");

    assertThat(
            List.of(
                error("archive", "verify"),
                error("archive", "restore", data),
                error("archive", "restore", data, "--to-time=" + Instant.now())))
        .allSatisfy(message -> assertThat(message).contains("revision 9", "--to-revision 4"));
    ok("archive", "restore", data, "--backend=lmdb", "--to-revision=4");
  }

  private static void sight(Path timeline, long revision) throws IOException {
    Files.createFile(
        Files.createDirectories(timeline.resolve("sightings"))
            .resolve("%019d-%d".formatted(revision, System.currentTimeMillis())));
  }

  @Test
  void secondRestoreUsesNoRevisionAgain() throws Exception {
    String timeline = "--timeline=" + archive.relativize(files(archive).getFirst()).getName(0);
    String pair = "--initial-cluster=default=http://localhost:2380,other=http://localhost:2381";
    assertThat(ok(restore("early", timeline, pair)).err()).contains("--to-revision 2");
    ok(restore("first", timeline));
    ok(restore("second", timeline));
    long used;
    try (var first = start(directory.resolve("first"), archive)) {
      used = first.client().put("key", "first");
      awaitBases(archive, 2);
    }

    try (var second = start(directory.resolve("second"), archive)) {
      assertThat(second.client().put("key", "second")).isBetween(used + 1, 99_999_999_999_999L);
    }
    assertThat(ok(restore("unbumped", timeline, "--bump-revision=0")).err())
        .contains("highest-archived-revision");
  }

  @Test
  void restoreAndTakeoverAddExactlyTheGivenNumber() throws Exception {
    assertThat(error(restore("reused", "--raise-revision-by=2"))).contains("more than 2");
    assertThat(error(restore("both", "--raise-revision-by=9", "--bump-revision=9")))
        .contains("mutually exclusive");
    ok(restore("data", "--raise-revision-by=1000"));

    try (var restored = start(directory.resolve("data"), archive)) {
      assertThat(restored.client().put("key", "restored")).isEqualTo(1003);
      awaitBases(archive, 2);
    }
    try (var forced =
        start(
            directory.resolve("data"), archive, "--force-new-cluster", "--raise-revision-by=50")) {
      assertThat(forced.client().put("key", "forced")).isEqualTo(1054);
      awaitBases(archive, 3);
    }

    try (Stream<Path> timelines = Files.list(archive)) {
      assertThat(timelines.filter(Files::isDirectory)).hasSize(3);
    }
  }

  private String[] restore(String data, String... options) {
    return Stream.concat(
            Stream.of(
                "archive",
                "restore",
                "--to-revision=2",
                "--backend=lmdb",
                "--data-dir=" + directory.resolve(data)),
            Stream.of(options))
        .toArray(String[]::new);
  }

  @Test
  void damageIsNamedAndLeavesNothing() throws IOException {
    Path newest =
        files(archive).stream()
            .filter(file -> file.toString().endsWith(".changes"))
            .toList()
            .getLast();
    Files.write(newest, Arrays.copyOf(Files.readAllBytes(newest), 100));
    Path data = directory.resolve("data");

    assertThat(
            List.of(error("archive", "restore", "--data-dir=" + data), error("archive", "verify")))
        .allSatisfy(message ->
            assertThat(message)
                .contains(
                    archive.relativize(newest) + "' is truncated",
                    "the last revision that can be restored is"));
    assertThat(data).doesNotExist();
  }

  @Test
  void mistakesAreExplained() throws IOException {
    Path otherKey = Files.writeString(directory.resolve("other"), "4".repeat(64));

    assertThat(error("archive", "get", "k", "--archive-key-file=" + otherKey))
        .contains("which is not in the key file");
    assertThat(error("archive", "get", "k", "--rev=9")).contains("the archive ends at revision 4");
    assertThat(error("archive", "get", "k", "--at=2020-01-01 00:00"))
        .contains("it begins with revision 1");
    assertThat(error("archive", "get", "k", "--at=14:05")).contains("it has no date");
    assertThat(error("archive", "get", "k", "--at=now", "--rev=1")).contains("mutually exclusive");
    assertThat(error("archive", "list", "--archive-url=file://backups"))
        .contains("needs an absolute path");
    assertThat(error("archive", "list", "--archive-url=gs://bucket"))
        .contains("no archive plugin for 'gs:'");
    assertThat(error("archive", "list", "--archive-url=" + directory.resolve("absent")))
        .contains("does not exist");
    assertThat(error("archive", "list", "--archive-ulr=x")).contains("archive-ulr");
    assertThat(error("archive", "list", "--archive-interval=1h"))
        .contains("--archive-interval", "10m");
    assertThat(error("archive", "list", "--archive-url=s3://id:hunter2@bucket"))
        .contains("must not contain credentials")
        .doesNotContain("hunter2");
  }

  @Test
  void serverWithDataStartsAndServesWithoutItsArchive() throws Exception {
    Path late = directory.resolve("mounted later");

    start(directory.resolve("data"), Files.createDirectory(directory.resolve("first"))).close();

    try (EmbeddedServer server = start(directory.resolve("data"), late)) {
      var _ =
          join(
              server
                  .store()
                  .kv()
                  .put(Caller.LOCAL, PutRequest.of(Bytes.utf8("key"), Bytes.utf8("value"))));
      archive = Files.createDirectory(late);
      awaitBases(late, 1);
    }

    assertThat(ok("archive", "get", "key").out()).isEqualTo("key\nvalue\n");
  }
}
