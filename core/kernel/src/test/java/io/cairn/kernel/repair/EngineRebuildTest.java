// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.FullDisk;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EngineRebuildTest {
  @TempDir Path data;
  @AutoClose private final KernelWorld world = new KernelWorld();

  @BeforeEach
  void createDirectory() throws IOException {
    Files.createDirectories(data.resolve("member/engine-2"));
    Files.writeString(data.resolve("member/CURRENT"), "engine-2\n");
  }

  @Test
  void rebuildOfALearnerIsPendingUntilItsAlarmIsCleared() throws IOException {
    Disk disk = FileDisk.withoutSync(data);
    Repairs repairs = new Repairs(disk, world.time, VirtualLog.SILENT, 0);
    repairs.begin(Finding.damage("diverged"));
    world.raise(new Alarm(KernelWorld.MEMBER, Alarm.Kind.CORRUPT));
    world
        .kernel()
        .memberStatus()
        .configuration(new Configuration(List.of(1L), List.of(KernelWorld.MEMBER)));
    world.consensus().drop(DropReason.NO_LEADER);

    new EngineRebuild(disk, repairs, VirtualLog.SILENT).finish(world.kernel().corruptionAlarm());
    world.time.passMillis(5_000);
    assertThat(repairs.findPending()).isPresent();

    world.consensus().drop(null);
    world.time.passMillis(2_000);
    assertThat(world.done(world.kernel().maintenance().status(Caller.LOCAL)).alarms()).isEmpty();
    assertThat(repairs.history()).extracting(Repair::state).containsExactly(Repair.State.FINISHED);
  }

  @Test
  void keptFilesAreRemovedBeforeAFetchOnlyIfSpaceIsLow() throws IOException {
    Path kept = Files.createDirectories(data.resolve("repairs/1")).resolve("old");
    Files.writeString(kept, "content");

    prepareFetch(FileDisk.withoutSync(data));
    assertThat(kept).exists();

    prepareFetch(new FullDisk(FileDisk.withoutSync(data)));
    assertThat(kept).doesNotExist();
    assertThat(data.resolve("member/engine-2")).exists();
  }

  @Test
  void wrongOptionIsNotDamageWhateverItsCause() {
    var unreadable = new StorageException.Damaged("tag mismatch");

    assertThat(EngineRebuild.findDamage(new IllegalStateException(unreadable))).isPresent();
    assertThat(EngineRebuild.findDamage(new StorageException.Failed("wrong key", unreadable)))
        .isEmpty();
  }

  @Test
  void cancelledRebuildKeepsTheEngine() throws IOException {
    Disk disk = FileDisk.withoutSync(data);
    EngineRebuild rebuild =
        new EngineRebuild(
            disk, new Repairs(disk, world.time, VirtualLog.SILENT, 0), VirtualLog.SILENT);
    var _ = rebuild.request(Finding.damage("a record is damaged"));

    rebuild.cancel();

    assertThat(rebuild.findCause(new EngineDirectories(disk, _ -> new CrashingEngine(), () -> 0)))
        .isEmpty();
    assertThat(data.resolve("member/engine-2")).exists();
  }

  private void prepareFetch(Disk disk) throws IOException {
    Repairs repairs = new Repairs(disk, world.time, VirtualLog.SILENT, 0);
    repairs.load();
    EngineRebuild rebuild = new EngineRebuild(disk, repairs, VirtualLog.SILENT);
    var _ = rebuild.request(Finding.damage("a record is damaged"));
    var engines = new EngineDirectories(disk, _ -> new CrashingEngine(), () -> 0);
    rebuild.prepareFetch(engines, rebuild.findCause(engines).orElseThrow());
  }
}
