// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensusraft.wire.FrameCodec.Sender;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PeerIncarnationsTest {
  private static final long MANY = 30_000;

  private final VirtualDisk disk = new VirtualDisk();
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final EventLog log =
      new VirtualLog(event -> logged.add(event.level() + " " + event.message()));

  private PeerIncarnations open() throws IOException {
    PeerIncarnations records =
        PeerIncarnations.open(new PeerIncarnationsFile(disk, "wal"), log, null);
    records.know(votersOf(1, 2, 3));
    return records;
  }

  /** Any process can claim to be a member, again and again. */
  @Test
  void recordsOfUnknownMembersAreBounded() throws IOException {
    PeerIncarnations records = open();
    for (long id = 100; id < 100 + MANY; id++) {
      records.met(id, id, 1);
      assertThat(records.admits(new Sender(id, id, 1, 0))).isTrue();
    }
    records.met(2, 22, 5);
    records.save();

    PeerIncarnations again = open();

    assertThat(disk.content("wal/PEERS").length).isLessThan(8192);
    assertThat(again.find(2)).map(PeerIncarnations.Seen::boot).isEqualTo(Optional.of(5L));
    assertThat(again.refuses(2, 22, 4)).isNotNull();
  }

  @Test
  void acknowledgementCountsAtOnceButIsNoReasonToWriteAtOnce() throws IOException {
    PeerIncarnations records = open();
    assertThat(records.admits(new Sender(2, 22, 5, 0))).isTrue();
    records.save();

    records.acknowledged(2, 100);

    assertThat(records.hasChanged(false)).isFalse();
    assertThat(records.hasChanged(true)).isTrue();
    assertThat(records.find(2)).map(PeerIncarnations.Seen::acknowledged).hasValue(100L);
    records.save();
    assertThat(open().find(2)).map(PeerIncarnations.Seen::acknowledged).hasValue(100L);
  }

  @Test
  void latestUnknownMemberIsKeptWhateverItsId() throws IOException {
    PeerIncarnations records = open();
    for (long id = 1_000; id > 100; id--) {
      records.met(id, 7, 1);

      assertThat(records.find(id))
          .map(PeerIncarnations.Seen::incarnation)
          .isEqualTo(Optional.of(7L));
    }
  }

  @Test
  void directoryOfUnknownMemberIsDisowned() throws IOException {
    PeerIncarnations records = open();
    for (long id = 100; id < 100 + MANY; id++) {
      records.met(id, id, 1);
    }

    records.disown(9, 99);
    for (long id = 100; id < 100 + MANY; id++) {
      records.met(id, id, 2);
    }
    records.save();

    assertThat(open().refuses(9, 99, 1_000)).isNotNull();
  }

  /** A start can fail after it has raised the start count, for example in the storage engine. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, DirectoryEvidence.RUNS_MAX - 1})
  void olderCopyIsRefusedAfterFailedStarts(int failedStarts) throws IOException {
    PeerIncarnations peer = open();
    var _ = start("original", 1, 11);
    var _ = start("copy", 1, 11);
    assertThat(peer.refuses(2, 22, 2, start("original", 2, 13))).isNull();
    long boot = 2L + failedStarts;

    assertThat(peer.refuses(2, 22, boot, start("copy", boot, 15))).contains("is an older copy");
  }

  @Test
  void currentDirectoryIsAcceptedAfterFailedStartsAndWithoutItsHistory() throws IOException {
    PeerIncarnations peer = open();
    assertThat(peer.refuses(2, 22, 1, start("original", 1, 11))).isNull();

    assertThat(peer.refuses(2, 22, 4, start("original", 4, 13))).isNull();

    disk.remove("original/PEERS");
    assertThat(peer.refuses(2, 22, 6, start("original", 6, 15))).isNull();
  }

  @Test
  void runThatCannotBeRecordedDoesNotBegin() {
    disk.failSyncs(true);

    assertThatThrownBy(() -> start("original", 1, 11)).isInstanceOf(IOException.class);
  }

  private Bytes start(String directory, long boot, long number) throws IOException {
    return PeerIncarnations.open(new PeerIncarnationsFile(disk, directory), log, null)
        .begin(new PeerIncarnations.Run(boot, number), 0, 0)
        .encode();
  }

  /** A leader writes after each heartbeat, and a disk may stay full for days. */
  @Test
  void failingWritesAreLoggedOnce() throws IOException {
    PeerIncarnations records = open();
    disk.failSyncs(true);
    for (int boot = 1; boot <= 50; boot++) {
      records.met(2, 22, boot);
      records.save();
    }
    int first = logged.size();
    disk.failSyncs(false);
    records.save();

    disk.failSyncs(true);
    records.met(2, 22, 51);
    records.save();

    assertThat(first).isEqualTo(1);
    assertThat(logged).hasSize(2);
  }
}
