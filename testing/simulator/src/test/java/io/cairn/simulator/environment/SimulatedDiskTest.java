// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.SplitMixRng;
import io.cairn.simulator.environment.MemberLife.Machine;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests a disk that loses unsynced data, and a log stored on that disk. */
final class SimulatedDiskTest {
  private static final VirtualDisk.Health FAILING = new VirtualDisk.Health(0, 0, 0, 10_000, 0);

  private final EventQueue queue = new EventQueue();

  private VirtualDisk disk(long seed) {
    return new VirtualDisk(queue, new SplitMixRng(seed));
  }

  private static void write(DiskFile file, int at, String text) throws IOException {
    file.write(at, Bytes.utf8(text).asByteBuffer());
  }

  private static String read(VirtualDisk disk, String path) throws IOException {
    DiskFile file = disk.open(path);
    ByteBuffer content = ByteBuffer.allocate((int) file.size());
    file.read(0, content);
    return Bytes.of(content.array()).toUtf8();
  }

  @Test
  void syncOfTheRootKeepsItsFiles() throws IOException {
    for (long seed = 0; seed < 20; seed++) {
      VirtualDisk disk = disk(seed);
      disk.create("log").close();
      disk.syncDirectory("");
      disk.powerFailed();

      assertThat(disk.exists("log")).isTrue();
    }
  }

  @Test
  void onlySyncedDataIsGuaranteedToSurvive() throws IOException {
    TreeSet<String> left = new TreeSet<>();

    for (long seed = 0; seed < 40; seed++) {
      VirtualDisk disk = disk(seed);
      DiskFile file = disk.create("d/f");
      disk.syncDirectory("d");
      write(file, 0, "old");
      file.sync();
      write(file, 0, "new");
      disk.powerFailed();
      left.add(read(disk, "d/f"));
    }

    assertThat(left).containsExactly("new", "old");
  }

  @Test
  void onlyBytesBeforeTheLastDurableAppendAreCovered() throws IOException {
    VirtualDisk disk = disk(1);
    DiskFile file = disk.create("d/f");
    file.write(0, ByteBuffer.allocate(100));
    file.sync();
    write(file, 0, "first\0\0\0");
    file.sync();
    write(file, 5, "second");
    write(file, 11, "third");
    assertThat(disk.coveredBytes("d/f")).isZero();

    file.sync();
    assertThat(disk.coveredBytes("d/f")).isEqualTo(5);

    write(file, 0, "firstsecondthird");
    file.sync();
    assertThat(disk.coveredBytes("d/f")).as("after a rewrite").isEqualTo(5);

    disk.rename("d/f", "d/g");
    write(file, 0, "new");
    file.sync();
    assertThat(disk.coveredBytes("d/g")).as("after recycling").isZero();
  }

  @Test
  void writesAreTornAtSectors() throws IOException {
    TreeSet<String> left = new TreeSet<>();

    for (long seed = 0; seed < 100; seed++) {
      VirtualDisk disk = disk(seed);
      DiskFile file = disk.create("d/f");
      disk.syncDirectory("d");
      write(file, 0, "a".repeat(VirtualDisk.SECTOR) + "b".repeat(VirtualDisk.SECTOR));
      file.sync();
      write(file, 0, "c".repeat(VirtualDisk.SECTOR) + "d".repeat(VirtualDisk.SECTOR));
      disk.powerFailed();
      String text = read(disk, "d/f");
      left.add("" + text.charAt(0) + text.charAt(VirtualDisk.SECTOR));
    }

    assertThat(left).containsExactly("ab", "ad", "cb", "cd");
  }

  @Test
  void renameNeverSurvivesWithoutTheSyncBeforeIt() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      VirtualDisk disk = disk(seed);
      disk.syncsAreInvisibleWhile(() -> true);
      DiskFile file = disk.create("d/temporary");
      queue.at(
          queue.now(),
          "replace",
          () ->
              assertDoesNotThrow(() -> {
                write(file, 0, "new");
                file.sync();
                disk.rename("d/temporary", "d/f");
                disk.syncDirectory("d");
              }));
      queue.at(queue.now() + 1, "power", disk::powerFailed);

      queue.runUntil(queue.now() + 1_000_000_000);

      assertThat(read(disk, "d/f")).isEqualTo("new");
    }
  }

  @Test
  void aNameMayBeLostUntilItsDirectoryIsSynced() throws IOException {
    TreeSet<Boolean> there = new TreeSet<>();

    for (long seed = 0; seed < 40; seed++) {
      VirtualDisk disk = disk(seed);
      disk.create("d/f").sync();
      disk.powerFailed();
      there.add(disk.exists("d/f"));
    }

    assertThat(there).containsExactly(false, true);
  }

  @Test
  void dataOfFailedSyncStaysLostAfterLaterSync() throws IOException {
    VirtualDisk disk = disk(1);
    DiskFile file = disk.create("d/f");
    disk.syncDirectory("d");
    write(file, 0, "old");
    file.sync();
    write(file, 0, "new");
    disk.health(FAILING);

    assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
    disk.health(VirtualDisk.Health.GOOD);
    file.sync();

    assertThat(read(disk, "d/f")).isEqualTo("new");
    disk.powerFailed();
    assertThat(read(disk, "d/f")).isEqualTo("old");
  }

  @Test
  void theProcessesOfADeadMachineCanDoNothing() throws IOException {
    VirtualDisk disk = disk(1);
    DiskFile file = disk.create("d/f");

    disk.powerFailed();

    assertThatThrownBy(file::sync).hasMessageContaining("has exited");
  }

  /** The log must not treat data as durable if the data is only in the page cache. */
  @Test
  void logSurvivesPowerFailureAfterFailedSyncInEarlierRun() throws IOException {
    VirtualDisk disk = disk(1);
    Wal first = open(disk);
    first.append(entries(1));
    first.sync();
    first.append(entries(2));
    disk.health(FAILING);
    assertThatThrownBy(first::sync).isInstanceOf(IOException.class);

    disk.processDied();
    disk.health(VirtualDisk.Health.GOOD);
    Wal second = open(disk);
    long last = second.recovered().lastIndex();
    second.append(entries(last + 1));
    second.sync();
    second.append(entries(last + 2));
    second.sync();
    disk.powerFailed();

    assertThat(open(disk).recovered().lastIndex()).isEqualTo(last + 2);
  }

  @Test
  void taskDoesNotOvertakeTheSyncThatPrecedesItsSubmission() {
    MemberLife life =
        new MemberLife(queue, "m1", Machine.HEALTHY, new SplitMixRng(7), new Unobserved());
    Lane background = life.lane("wal-segments");
    long syncNanos = 5_000_000;
    List<Long> ranAt = new ArrayList<>();

    life.lane("log-sync-0")
        .execute(() -> {
          background.execute(() -> ranAt.add(queue.elapsedSinceStart()));
          queue.elapse(syncNanos);
          background.execute(() -> ranAt.add(queue.elapsedSinceStart()));
        });
    queue.runUntil(queue.now() + 2 * syncNanos);

    assertThat(ranAt).hasSize(2);
    assertThat(ranAt.getFirst()).isLessThan(syncNanos);
    assertThat(ranAt.getLast()).isGreaterThan(syncNanos);
  }

  private Wal open(VirtualDisk disk) throws IOException {
    MemberLife life =
        new MemberLife(queue, "m1", Machine.HEALTHY, new SplitMixRng(7), new Unobserved());
    Lane lane = life.lane("wal-segments");
    return Wal.open(
        disk, new WalOptions("d/wal", 16_384, 1), new WalIdentity(1, 2, 3), lane, life, 0);
  }

  private static final class Unobserved implements MemberLife.Observer {
    @Override
    public void logged(String message, EventLog.Field... fields) {}

    @Override
    public void ran() {}

    @Override
    public void ended(String what, Throwable cause) {}
  }

  private static Persist entries(long index) {
    return new Persist(
        index,
        new HardState(1, 0, 0),
        null,
        0,
        List.of(Entry.of(index, 1, EntryKind.COMMAND, Bytes.utf8("entry " + index))));
  }
}
