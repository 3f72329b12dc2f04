// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
  private record Write(Object client, Bytes payload) implements Proposal {
    @Override
    public void dropped(DropReason reason) {
      throw new AssertionError("the queue drops nothing");
    }
  }

  private final FairQueue queue = new FairQueue();

  @Test
  void smallWriteOvertakesTheBacklogOfOneConnectionOrOfMany() {
    for (int i = 0; i < 100; i++) {
      add("loader", 60_000);
      add(i, 60_000);
    }
    var _ = queue.remove();

    PendingProposal heartbeat = add("small", 10);

    assertThat(queue.remove()).isSameAs(heartbeat);
  }

  @Test
  void smallWritesDoNotStarveALargeOne() {
    PendingProposal large = add("loader", 1000);

    List<PendingProposal> served = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      add("small", 100);
      served.add(queue.remove());
    }

    assertThat(served).contains(large);
  }

  @Test
  void writesOfOneClientKeepTheirOrderIfABatchIsSentAgain() {
    PendingProposal first = add("a", 1000);
    PendingProposal second = add("a", 10);
    add("b", 5000);
    assertThat(List.of(queue.remove(), queue.remove())).containsExactly(first, second);
    PendingProposal third = add("a", 1);

    queue.putBack(second);
    queue.putBack(first);

    assertThat(List.of(queue.remove(), queue.remove(), queue.remove()))
        .containsExactly(first, second, third);
  }

  private PendingProposal add(Object client, int bytes) {
    Write write = new Write(client, Bytes.of(new byte[bytes]));
    PendingProposal pending = new PendingProposal(new Entry(write.payload(), null), write, 0);
    queue.add(pending);
    return pending;
  }
}
