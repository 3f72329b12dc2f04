// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.wal.RecoveredLog;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log has term 3 with a vote for member 2, and entries 5 to 8 of term 2 after a snapshot. */
final class FetchLogTest {
  private static final WalOptions FILES = new WalOptions("wal", 16384, 2);
  private static final ConsensusOptions OPTIONS =
      new ConsensusOptions(
          7, 1, 1, 1, List.of(), 100, 1000, false, 7000, 1 << 20, 100, 0, false, true);

  private final VirtualDisk disk = new VirtualDisk();

  @BeforeEach
  void writeLog() throws IOException {
    List<Entry> entries =
        LongStream.rangeClosed(5, 8)
            .mapToObj(index -> Entry.of(index, 2, EntryKind.NOOP, Bytes.EMPTY))
            .toList();
    try (Wal wal =
        Wal.open(disk, FILES, new WalIdentity(7, 1, 1), new ManualLane(), VirtualLog.SILENT, 0)) {
      wal.append(new Persist(0, new HardState(3, 2, 4), point(4, 1), 0, entries));
      wal.sync();
    }
  }

  private static SnapshotPoint point(long index, long term) {
    return new SnapshotPoint(index, term, Configuration.EMPTY);
  }

  private FetchLog open() {
    return FetchLog.open(OPTIONS, FILES, disk, new ManualLane(), VirtualLog.SILENT, 0);
  }

  private RecoveredLog adopt(SnapshotPoint point, long leaderTerm) throws IOException {
    FetchLog log = open();
    assertThat(log.adopt(point, leaderTerm)).isTrue();
    log.close();
    return open().found();
  }

  @Test
  void logWithTheSnapshotsLastEntryKeepsItsEntriesAndItsVote() throws IOException {
    RecoveredLog log = adopt(point(6, 2), 3);

    assertThat(log.lastIndex()).isEqualTo(8);
    assertThat(log.hardState()).isEqualTo(new HardState(3, 2, 6));
  }

  @Test
  void conflictingLogIsDropped() throws IOException {
    RecoveredLog log = adopt(point(6, 1), 4);

    assertThat(List.of(log.cutIndex(), log.lastIndex())).containsExactly(6L, 6L);
  }

  /**
   * The leader of term 3 may lack the snapshot's entries, so the member must no longer follow that
   * leader.
   */
  @Test
  void laterTermOfTheSenderIsAdopted() throws IOException {
    RecoveredLog log = adopt(point(20, 2), 4);

    assertThat(log.cutIndex()).isEqualTo(20);
    assertThat(log.hardState()).isEqualTo(new HardState(4, 0, 20));
  }

  @Test
  void snapshotThatEndsBeforeTheLogBeginsIsRefused() throws IOException {
    assertThat(open().adopt(point(3, 1), 3)).isFalse();
  }
}
