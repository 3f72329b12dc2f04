// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.fakes.HandPlayedNetwork;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.spi.store.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryBoundsTest {
  @ParameterizedTest
  @ValueSource(ints = {192, 480, 1024, 8192})
  void leaderWithTwoSlowFollowersFillsLessThanAThirdOfItsHeap(int heapMib) {
    long heap = (long) heapMib << 20;

    MemoryBounds bounds = MemoryBounds.of(heap / 16);

    assertThat(bounds.pendingBytes() + 2L * bounds.inflightBytes()).isLessThan(heap / 3);
  }

  /**
   * A small heap has 2 MiB regions, and an array larger than half a region occupies a whole region.
   */
  @Test
  void framesAreSmallerThanHalfARegion() {
    HandPlayedNetwork network = new HandPlayedNetwork(1);
    Peers peers = new Peers(network, new FrameCodec.Sender(1, 1, 1, 0));
    Message.Header header = new Message.Header(1, 2, 1, 1);
    for (int bytes : new int[] {250_000, RaftSizes.STANDARD.appendBytesMax()}) {
      Bytes payload = Bytes.of(new byte[bytes - Entry.OVERHEAD_BYTES]);
      List<Entry> entries = List.of(Entry.of(1, 1, EntryKind.COMMAND, payload));
      peers.send(2, new PeerMessage.Raft(new Message.AppendRequest(header, 0, 0, entries, 0)));
    }

    peers.flush();

    assertThat(network.largestFrame()).isBetween(500_000, (1 << 20) - 1);
  }
}
