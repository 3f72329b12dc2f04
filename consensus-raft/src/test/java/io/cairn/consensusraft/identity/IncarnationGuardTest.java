// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.virtualtime.NamedLane;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import org.junit.jupiter.api.Test;

final class IncarnationGuardTest {
  private final Deque<Runnable> writes = new ArrayDeque<>();
  private long boot;

  /** The records change with each heartbeat; their writes must not keep a slow disk busy. */
  @Test
  void slowDiskHasPausesBetweenWritesOfTheRecords() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    disk.createDirectories("wal");
    PeerIncarnations records =
        PeerIncarnations.open(new PeerIncarnationsFile(disk, "wal"), VirtualLog.SILENT, null);
    IncarnationGuard guard =
        new IncarnationGuard(
            RaftCore.start(
                freshMember(1, votersOf(1, 2, 3)), Settings.of(10), new VirtualTime(1).newRng()),
            7,
            records,
            () -> new NamedLane("peer-records", writes::add),
            refusal -> {
              throw refusal;
            });

    tick(guard, records, 6);
    int whileWriting = writes.size();
    writes.remove().run();
    tick(guard, records, 20);
    int whilePausing = writes.size();
    tick(guard, records, 1);

    assertThat(whileWriting).isEqualTo(1);
    assertThat(whilePausing).isZero();
    assertThat(writes).hasSize(1);
  }

  private void tick(IncarnationGuard guard, PeerIncarnations records, int count) {
    for (int i = 0; i < count; i++) {
      records.met(2, 8, ++boot);
      guard.tick(new ArrayList<>());
    }
  }
}
