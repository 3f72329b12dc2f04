// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.restore.RestoredRows;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotTest {
  private static final String THREE = "m1=http://one:2380,m2=http://two:2380,m3=http://three:2380";

  @TempDir Path scratch;

  private boolean logFails;

  @Test
  void restoreReportsEachStepWithItsTotal() throws IOException {
    String file = new TestBackup().keys(3).write(scratch.resolve("b.db")).toString();

    ToolRun run =
        run("snapshot", "restore", file, "--data-dir", scratch.resolve("data").toString());

    assertThat(run.err())
        .contains(
            "verifying: 24 of 24 KiB (100%), step 1 of 3",
            "restoring: 24 of 24 KiB (100%), step 2 of 3")
        .containsPattern("comparing: (\\d+) of \\1 rows \\(100%\\), step 3 of 3");
  }

  @Test
  @Tag("slow")
  void veryLargeValueIsRestored() throws IOException {
    KeyValue large = new KeyValue(Bytes.utf8("k"), 2, 2, 1, Bytes.of(new byte[33 << 20]), 0);
    Path file =
        new TestBackup()
            .entry("key", RevisionKey.encode(2, 0, false), KeyValueFormat.encode(large))
            .write(scratch.resolve("b.db"));

    ToolRun run =
        run("snapshot", "restore", file.toString(), "--data-dir=" + scratch.resolve("data"));

    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  @Test
  void fileThatChangesAfterItsVerificationIsNotRestored() throws IOException {
    Path file = new TestBackup().keys(3).write(scratch.resolve("b.db"));
    Path data = scratch.resolve("data");
    ByteArrayOutputStream err =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, length);
            if (toString(UTF_8).contains("restoring: ")) {
              assertThat(file.toFile().setLastModified(1000)).isTrue();
            }
          }
        };

    ToolRun run =
        ToolRun.of(
            new TestFounding(),
            err,
            "snapshot",
            "restore",
            file.toString(),
            "--initial-cluster=default=http://one:2380",
            "--data-dir=" + data);

    assertThat(run.err()).contains("the file changed while it was read");
    assertThat(data).doesNotExist();
  }

  @Test
  void statusIsPrintedInEtcdsForms() throws IOException {
    String file = new TestBackup().keys(3).write(scratch.resolve("b.db")).toString();
    ToolRun simple = run("snapshot", "status", file);
    String hash = simple.out().substring(0, simple.out().indexOf(','));
    String number = Integer.toUnsignedString(Integer.parseUnsignedInt(hash, 16));

    assertThat(simple).isEqualTo(new ToolRun(0, hash + ", 4, 3, 25 kB, 3.7.0\n", ""));
    assertThat(run("snapshot", "status", file, "-w", "json").out())
        .isEqualTo(
            "{\"hash\":%s,\"revision\":4,\"totalKey\":3,\"totalSize\":24576,\"version\":\"3.7.0\"}\n"
                .formatted(number));
    assertThat(run("--write-out=fields", "snap", "stat", file).out())
        .isEqualTo(
            """
            "Hash" : %s
            "Revision" : 4
            "Keys" : 3
            "Size" : 24576
            "Version" : 3.7.0
            """
                .formatted(number));
    assertThat(run("-w", "table", "snapshot", "status", file).out().replace(hash, "HASHHASH"))
        .isEqualTo(
            """
            ┌──────────┬──────────┬────────────┬────────────┬─────────┐
            │   HASH   │ REVISION │ TOTAL KEYS │ TOTAL SIZE │ VERSION │
            ├──────────┼──────────┼────────────┼────────────┼─────────┤
            │ HASHHASH │        4 │          3 │      25 kB │   3.7.0 │
            └──────────┴──────────┴────────────┴────────────┴─────────┘
            """);
  }

  /** The first case has the argument order of the Kubernetes guide. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--data-dir D snapshot restore F --backend lmdb",
        "snapshot --data-dir=D restore --backend lmdb F",
        "--skip-hash-check snap --backend lmdb rest F --data-dir D",
        "--initial-cluster-token snapshot -w json --timeout 1s --backend=lmdb --data-dir D snapshot"
            + " restore F"
      })
  void flagsMayPrecedeTheirCommand(String line) throws IOException {
    String file = new TestBackup().keys(3).write(scratch.resolve("b.db")).toString();
    Path restored = scratch.resolve("restored");

    ToolRun run =
        run(
            Arrays.stream(line.split(" ", -1))
                .map(word -> word.equals("F") ? file : word.replace("D", restored.toString()))
                .toArray(String[]::new));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(restored.resolve("member")).isDirectory();
  }

  @Test
  void flagOfAnotherCommandIsRefusedBeforeACommandToo() {
    assertThat(run("--data-dir", "d", "snapshot", "status", "b.db").err())
        .startsWith("Error: unknown flag: --data-dir");
  }

  /** A script may add its options to those of an alias. */
  @Test
  void lastOfEqualOptionsCounts() throws IOException {
    String file = new TestBackup().keys(3).write(scratch.resolve("b.db")).toString();

    ToolRun run = run("snapshot", "status", "-w", "table", file, "-w", "json");

    assertThat(run.out()).startsWith("{");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void nameThatBeginsWithAnAtSignIsThatOfTheBackup() {
    assertThat(run("snapshot", "status", "@pom.xml").err())
        .isEqualTo("Error: open @pom.xml: no such file or directory\n");
  }

  @Test
  void mistakesAreReportedWithEtcdsTexts() throws IOException {
    String file = new TestBackup().write(scratch.resolve("b.db")).toString();
    String other = scratch.resolve("none.db").toString();

    assertThat(run("snapshot", "status"))
        .isEqualTo(new ToolRun(128, "", "Error: snapshot status requires exactly one argument\n"));
    assertThat(run("snapshot", "restore", file, file))
        .isEqualTo(new ToolRun(128, "", "Error: snapshot restore requires exactly one argument\n"));
    assertThat(run("snapshot", "status", other))
        .isEqualTo(new ToolRun(1, "", "Error: open " + other + ": no such file or directory\n"));
    assertThat(run("snapshot", "status", file, "-w", "yaml"))
        .isEqualTo(new ToolRun(4, "", "Error: unsupported output format\n"));
    assertThat(run("snapshot", "restore", file, "--bump-revision=-1", "--mark-compacted").err())
        .startsWith("Error: invalid argument for \"--bump-revision\" flag");
    assertThat(run("snapshot", "restore", file, "--mark-compacted", "--bump-revision=0").exitCode())
        .isEqualTo(128);
    assertThat(run("snapshot", "restor3", file).err())
        .startsWith("Error: unknown command \"restor3\" for \"cairnutl snapshot\"");
  }

  @Test
  void statusFindsDamage() throws IOException {
    Path file = new TestBackup().keys(100).write(scratch.resolve("b.db"));
    byte[] content = Files.readAllBytes(file);
    content[content.length / 2] ^= 1;
    Files.write(file, content);

    assertThat(run("snapshot", "status", file.toString()).err())
        .startsWith("Error: snapshot file integrity check failed. 1 errors found.\n")
        .contains("expected sha256 [");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lmdb", "rocksdb", "sqlite"})
  void backupIsRestoredIntoEachBackend(String backend) throws IOException {
    Path file = new TestBackup().keys(30_000).lease(0x77, 100).write(scratch.resolve("b.db"));
    Path data = scratch.resolve("data");

    ToolRun run = restore(file, "m2", data, "--backend", backend);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err())
        .contains("\tinfo\trestoring snapshot\t{\"path\": ", "\tinfo\tadded member\t")
        .contains("\tinfo\trestored snapshot\t", "\"revision\": 30001");
    MemberIdentity self = identity(data);
    assertThat(self.backend()).isEqualTo(backend);
    assertThat(self.memberId())
        .isEqualTo(MemberIds.ofInitialMember(List.of("http://two:2380"), "token"));
    assertThat(data.resolve(TestFounding.LOG)).content().startsWith("AppliedPoint[index=3, term=1");
    try (StorageEngine engine = open(backend, data);
        StorageView view = engine.view()) {
      assertThat(StoredNumbers.of(view)).isEqualTo(new StoredNumbers(3, 1, 30_001, -1, -1));
      try (Cursor revisions = view.scan(Tables.REVISIONS, Bytes.EMPTY, Bytes.EMPTY)) {
        int count = 0;
        while (revisions.next()) {
          count++;
        }
        assertThat(count).isEqualTo(30_000);
      }
    }
  }

  /** Members restored from the same file form a cluster, and no others can join. */
  @Test
  void clusterIdDependsOnRestoredContent() throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    Path other = new TestBackup().keys(11).write(scratch.resolve("c.db"));

    long one = clusterOf(file, "m1", "one");
    assertThat(clusterOf(file, "m2", "two", "--backend", "sqlite")).isEqualTo(one);
    assertThat(clusterOf(other, "m3", "three")).isNotEqualTo(one);
    assertThat(clusterOf(file, "m3", "moved", "--bump-revision", "0")).isNotEqualTo(one);
    assertThat(identity(scratch.resolve("one")).incarnation())
        .isNotEqualTo(identity(scratch.resolve("two")).incarnation());
  }

  private long clusterOf(Path file, String name, String data, String... more) throws IOException {
    ToolRun run = restore(file, name, scratch.resolve(data), more);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return identity(scratch.resolve(data)).clusterId();
  }

  @ParameterizedTest
  @CsvSource({"10000, expected sha256", "40000, is truncated", "-1, expected sha256"})
  void damagedBackupLeavesNothing(int cutTo, String why) throws IOException {
    Path file = new TestBackup().keys(100).write(scratch.resolve("b.db"));
    byte[] content = Files.readAllBytes(file);
    if (cutTo < 0) {
      content[content.length - 100] ^= 1;
      Files.write(file, content);
    } else if (cutTo < 20_000) {
      // The file is damaged, but its end looks intact.
      content[cutTo] ^= 1;
      Files.write(file, content);
    } else {
      Files.write(file, Arrays.copyOf(content, content.length / 2 / 512 * 512));
    }
    Path data = scratch.resolve("data");

    ToolRun run = restore(file, "m1", data);

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err().lines().toList().getLast()).startsWith("Error: ").contains(why);
    assertThat(data).doesNotExist();
  }

  @Test
  void fileWithoutDigestNeedsAFlag() throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    byte[] content = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(content, content.length - 32));

    assertThat(restore(file, "m1", scratch.resolve("data")).err())
        .endsWith("Error: snapshot missing hash but --skip-hash-check=false\n");
    assertThat(restore(file, "m1", scratch.resolve("data"), "--skip-hash-check").exitCode())
        .isZero();
  }

  @Test
  void directoriesOfEtcdAreNamed() throws IOException {
    Path file = new TestBackup().write(scratch.resolve("b.db"));
    Path data = scratch.resolve("etcd");
    Path wal = Files.createDirectory(scratch.resolve("wal"));
    Files.createFile(Files.createDirectories(data.resolve("member/snap")).resolve("db"));
    Files.createFile(wal.resolve("0000000000000000-0000000000000000.wal"));

    assertThat(restore(file, "m1", data).err()).contains("data of etcd");
    assertThat(restore(file, "m1", scratch.resolve("new"), "--wal-dir=" + wal).err())
        .contains("log of etcd")
        .endsWith("choose another directory\n");
  }

  @Test
  void directoryWithContentIsLeftAlone() throws IOException {
    Path file = new TestBackup().write(scratch.resolve("b.db"));
    Path data = Files.createDirectory(scratch.resolve("data"));
    Files.writeString(data.resolve("mine"), "content");

    ToolRun run = restore(file, "m1", data);

    assertThat(run.err())
        .contains("Error: data-dir \"" + data + "\" not empty or could not be read", "'mine'");
    assertThat(data.resolve("mine")).hasContent("content");
    assertThat(data.toFile().list()).hasSize(1);
  }

  @Test
  void restoreIgnoresWhatTheServerHasLeft() throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    Path data = scratch.resolve("data");
    for (String left : List.of("discovery", "fixtures/peer", "member", "natives", "repairs/1")) {
      Files.createDirectories(data.resolve(left));
    }
    Files.createFile(data.resolve("member/LOCK"));
    Path kept = Files.writeString(data.resolve("repairs/1/kept"), "content");

    ToolRun run = restore(file, "m1", data);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(identity(data).boot()).isOne();
    assertThat(kept).hasContent("content");
  }

  /**
   * Checking a large backup takes minutes. A server may start on the directory during that time.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void memberThatAppearsDuringTheCheckIsLeftAlone(boolean running) throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    Path data = scratch.resolve("data");

    ToolRun run;
    try (ServerDuringCheck err = new ServerDuringCheck(data, running)) {
      run =
          ToolRun.of(
              new TestFounding(),
              err,
              "snapshot",
              "restore",
              file.toString(),
              "--initial-cluster=default=http://one:2380",
              "--data-dir=" + data);
    }

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains(running ? "is in use" : "another process has written to it");
    assertThat(identity(data).clusterId()).isEqualTo(ServerDuringCheck.CLUSTER);
    assertThat(data.resolve("member/engine-1/data")).hasContent("acknowledged");
  }

  /** The tool's error stream, which creates a member when the tool reports its first progress. */
  private static final class ServerDuringCheck extends ByteArrayOutputStream {
    static final long CLUSTER = 17;

    private final Path data;
    private final boolean running;
    private @Nullable DirectoryLock lock;

    ServerDuringCheck(Path data, boolean running) {
      this.data = data;
      this.running = running;
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      super.write(bytes, offset, length);
      if (lock == null && toString(UTF_8).contains("verifying: ")) {
        try {
          var _ = new MemberDirectory(new FileDisk(data), "data").create("lmdb", CLUSTER, 1, 1);
          Files.createDirectory(data.resolve("member/engine-1"));
          Files.writeString(data.resolve("member/engine-1/data"), "acknowledged");
          lock = DirectoryLock.acquire(data.resolve("member"));
          if (!running) {
            lock.close();
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    @Override
    public void close() {
      if (lock != null) {
        lock.close();
      }
    }
  }

  @Test
  void logLiesInTheDirectoryOfTheOption() throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    Path wal = scratch.resolve("disk/wal");

    assertThat(restore(file, "m1", scratch.resolve("data"), "--wal-dir", wal.toString()).exitCode())
        .isZero();
    assertThat(wal.resolve("log")).exists();
    assertThat(restore(file, "m1", scratch.resolve("other"), "--wal-dir", wal.toString()).err())
        .contains("Error: wal-dir \"" + wal + "\" not empty or could not be read");
    assertThat(wal.resolve("log")).exists();
  }

  @Test
  void failedRestoreLeavesNothing() throws IOException {
    Path file = new TestBackup().keys(10).write(scratch.resolve("b.db"));
    Path existing = Files.createDirectory(scratch.resolve("existing"));
    logFails = true;

    assertThat(restore(file, "m1", scratch.resolve("data")).err())
        .endsWith(
            "Error: cannot restore into '"
                + scratch.resolve("data")
                + "': the log cannot be made\n");
    assertThat(restore(file, "m1", existing).exitCode()).isEqualTo(1);
    Path wal = scratch.resolve("wal");
    assertThat(restore(file, "m1", scratch.resolve("data"), "--wal-dir", wal.toString()).err())
        .endsWith("Error: cannot restore into '" + wal + "': the log cannot be made\n");
    assertThat(wal).doesNotExist();

    assertThat(scratch.resolve("data")).doesNotExist();
    assertThat(existing).isEmptyDirectory();
  }

  @Test
  void rowsForABackendWithoutDurabilityAreVerifiedWhenLoaded() throws IOException {
    Path file = new TestBackup().write(scratch.resolve("b.db"));
    Path data = scratch.resolve("data");
    assertThat(restore(file, "m1", data, "--backend", "memory").err())
        .contains("restored snapshot");
    Path rows = data.resolve("member/engine-1/RESTORED");
    byte[] whole = Files.readAllBytes(rows);

    for (int at : new int[] {0, 3, whole.length / 2, whole.length - 8, whole.length - 1}) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
        Files.write(rows, damaged);
        assertThatThrownBy(() -> RestoredRows.load(new FileDisk(data), "member/engine-1", _ -> {}))
            .isInstanceOf(StorageException.Damaged.class);
      }
    }
  }

  private ToolRun restore(Path file, String name, Path data, String... more) {
    List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
    arguments.addAll(List.of("--name", name, "--data-dir", data.toString()));
    arguments.addAll(List.of("--initial-cluster", THREE, "--initial-cluster-token", "token"));
    arguments.addAll(List.of(more));
    return run(arguments.toArray(String[]::new));
  }

  private ToolRun run(String... arguments) {
    return ToolRun.of(new TestFounding(logFails), arguments);
  }

  private static MemberIdentity identity(Path data) throws IOException {
    return new MemberDirectory(new FileDisk(data), "data").read().orElseThrow();
  }

  private static StorageEngine open(String backend, Path data) {
    return Objects.requireNonNull(ToolRun.BACKENDS.get(backend))
        .open(
            new StorageOptions(
                data.resolve("member/engine-1"), Tables.ALL, 64 << 20, data.resolve("natives")));
  }
}
