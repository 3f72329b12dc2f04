// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.operations.OfflineEngine;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the non-snapshot commands of etcdutl 3.7, invoked as scripts invoke them. */
final class EtcdutlCommandsTest {
  @TempDir Path scratch;

  @Test
  void hashOfABackupIsPrintedInEtcdsForms() throws IOException {
    String file = new TestBackup().keys(3).write(scratch.resolve("b.db")).toString();

    // The hashes are those that etcdutl 3.7.1 prints for this file.
    assertThat(ToolRun.of("hashkv", file)).isEqualTo(new ToolRun(0, "2191699296, 4, -1\n", ""));
    assertThat(ToolRun.of("hashkv", file, "--rev=3", "-w", "json").out())
        .isEqualTo("{\"hash\":871522970,\"hashRevision\":3,\"compactRevision\":-1}\n");
    assertThat(ToolRun.of("hash", file, "-w", "fields").out())
        .isEqualTo(
            """
            "Hash" : 2191699296
            "Hash revision" : 4
            "Compact revision" : -1
            """);
    assertThat(ToolRun.of("-w", "table", "hashkv", file).out())
        .isEqualTo(
            """
            ┌────────────┬───────────────┬──────────────────┐
            │    HASH    │ HASH REVISION │ COMPACT REVISION │
            ├────────────┼───────────────┼──────────────────┤
            │ 2191699296 │             4 │               -1 │
            └────────────┴───────────────┴──────────────────┘
            """);
  }

  @Test
  void wrongCallsOfHashKvFailWithEtcdsTexts() throws IOException {
    String file =
        new TestBackup()
            .keys(3)
            .entry("meta", Bytes.utf8("finishedCompactRev"), RevisionKey.firstOf(3))
            .write(scratch.resolve("b.db"))
            .toString();

    assertThat(ToolRun.of("hashkv", file, "--rev", "5"))
        .isEqualTo(new ToolRun(1, "", "Error: mvcc: required revision is a future revision\n"));
    assertThat(ToolRun.of("hashkv", file, "--rev", "2"))
        .isEqualTo(new ToolRun(1, "", "Error: mvcc: required revision has been compacted\n"));
    assertThat(ToolRun.of("hashkv"))
        .isEqualTo(new ToolRun(1, "", "Error: accepts 1 arg(s), received 0\n"));
    assertThat(ToolRun.of("hashkv", file, "--rev", "x").err())
        .startsWith("Error: invalid argument for \"--rev\" flag");
    assertThat(ToolRun.of("hashkv", file, "-w", "protobuf"))
        .isEqualTo(new ToolRun(4, "", "Error: protobuf not supported as output format\n"));
  }

  @Test
  void versionIsPrintedAsByEtcdutl() {
    assertThat(ToolRun.of("version").out())
        .startsWith("etcdutl version: 3.7.1\nAPI version: 3.7\n")
        .containsPattern("\nCairn release: R[0-9]+\n");
  }

  @Test
  void helpShowsTheUsageOfACommand() {
    assertThat(ToolRun.of("help")).isEqualTo(ToolRun.of("--help"));
    assertThat(ToolRun.of("help", "snapshot", "restore").out())
        .startsWith("Usage: cairnutl snapshot restore");
    assertThat(ToolRun.of("help", "snapshots").err())
        .startsWith("Error: unknown command \"snapshots\"; the commands are [");
  }

  @Test
  void completionKnowsTheCommands() {
    assertThat(ToolRun.of("completion", "bash").out())
        .contains("complete -F _complete_cairnutl", "hashkv", "--data-dir");
    assertThat(ToolRun.of("completion", "fish"))
        .isEqualTo(
            new ToolRun(
                1,
                "",
                "Error: no completion for \"fish\"; the supported shells are [bash, zsh]\n"));
  }

  @Test
  void defragReturnsTheSpaceOfDeletedRecords() throws IOException {
    Path data = member("sqlite");
    assertThat(bytes(data.resolve("member/engine-1"))).isGreaterThan(8 << 20);

    ToolRun run = ToolRun.of("defrag", "--data-dir", data.toString());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err())
        .contains("\tinfo\tdefragmenting\t{\"path\": ")
        .contains("\tinfo\tfinished defragmenting directory\t{\"path\": ");
    assertThat(bytes(data.resolve("member/engine-1"))).isLessThan(1 << 20);
  }

  @Test
  void defragOfAnotherDirectoryFailsWithEtcdsText() throws IOException {
    assertThat(ToolRun.of("defrag").err())
        .isEqualTo("Error: required flag(s) \"data-dir\" not set\n");
    Path etcd = Files.createDirectories(scratch.resolve("etcd/member/snap")).resolve("../..");
    assertThat(ToolRun.of("defrag", "--data-dir", etcd.normalize().toString()).err())
        .startsWith("Error: Failed to defragment etcd data[" + etcd.normalize() + "] (")
        .contains("was written by etcd");
  }

  @Test
  void memberThatRunsIsLeftAloneAfterTheTimeout() throws IOException {
    Path data = member("lmdb");
    try (DirectoryLock lock = DirectoryLock.acquire(data.resolve("member"))) {
      assertThat(lock.isHeld()).isTrue();
      assertThat(ToolRun.of("defrag", "--data-dir", data.toString(), "--timeout", "1ms").err())
          .contains("is in use by");
    }
    assertThat(ToolRun.of("--timeout=0", "defrag", "--data-dir", data.toString()).exitCode())
        .isZero();
    assertThat(ToolRun.of("--timeout=5", "defrag", "--data-dir", data.toString()).err())
        .contains("invalid argument for \"--timeout\" flag: it must be a duration");
  }

  /** Runbooks run the command after an upgrade, when there is nothing left to migrate. */
  @Test
  void presentStorageVersionNeedsNoMigration() throws IOException {
    ToolRun run =
        ToolRun.of("migrate", "--data-dir", member("lmdb").toString(), "--target-version=3.7");

    assertThat(run.exitCode()).isZero();
    assertThat(run.err())
        .endsWith("\tinfo\tstorage version up-to-date\t{\"storage-version\": \"3.7\"}\n");
  }

  private static long bytes(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Creates a data directory whose engine has written and deleted 8 MiB. */
  private Path member(String backend) throws IOException {
    Path data = scratch.resolve(backend);
    FileDisk disk = new FileDisk(data);
    var _ = new MemberDirectory(disk, "data").create(backend, 1, 2, 3);
    disk.createDirectories("member/engine-1");
    try (StorageEngine engine =
        OfflineEngine.open(
            disk, Objects.requireNonNull(ToolRun.BACKENDS.get(backend)), "member/engine-1")) {
      List<Mutation> puts = new ArrayList<>();
      List<Mutation> deletions = new ArrayList<>();
      for (int i = 2; i < 130; i++) {
        Bytes key = RevisionKey.encode(i, 0, false);
        puts.add(new Mutation.Put(Tables.REVISIONS, key, Bytes.of(new byte[64 << 10])));
        deletions.add(new Mutation.Delete(Tables.REVISIONS, key));
      }
      engine.commit(puts);
      engine.barrier();
      engine.commit(deletions);
      engine.barrier();
    }
    return data;
  }
}
