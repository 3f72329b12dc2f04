// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.fakes.SilentLog;
import io.cairn.consensusraft.wire.FrameCodec.Sender;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PeerIncarnationsTest {
  private static final long MANY = 30_000;

  private final VirtualDisk disk = new VirtualDisk();
  private final SilentLog log = new SilentLog();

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

  /** A leader writes after each heartbeat, and a disk may stay full for days. */
  @Test
  void failingWritesAreLoggedOnce() throws IOException {
    PeerIncarnations records = open();
    disk.failSyncs(true);
    for (int boot = 1; boot <= 50; boot++) {
      records.met(2, 22, boot);
      records.save();
    }
    int first = log.messages().size();
    disk.failSyncs(false);
    records.save();

    disk.failSyncs(true);
    records.met(2, 22, 51);
    records.save();

    assertThat(first).isEqualTo(1);
    assertThat(log.messages()).hasSize(2);
  }
}
