// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.environment.OnLane;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Orders waiting proposals so that all clients get the same number of bytes (fair queueing, by
 * Demers, Keshav and Shenker). A small write thus overtakes the backlog of a bulk load. The
 * proposals of one client keep their order.
 */
@OnLane("journal")
final class FairQueue {
  private final Queue<PendingProposal> queue =
      new PriorityQueue<>(Comparator.comparingLong(pending -> pending.turn));

  /** The newest proposal of each client that has one in the queue. */
  private final Map<Object, PendingProposal> newest = new HashMap<>();

  /** The bytes that a client would have been served if it had always had a backlog. */
  private long served;

  void add(PendingProposal pending) {
    PendingProposal before = newest.put(pending.client, pending);
    pending.turn = (before == null ? served : before.turn) + 1 + pending.bytes();
    queue.add(pending);
  }

  /** Returns a proposal that was removed to its former place. Call this in reverse order. */
  void putBack(PendingProposal pending) {
    PendingProposal later = newest.putIfAbsent(pending.client, pending);
    if (later != null) {
      pending.turn = Math.min(pending.turn, queue.element().turn - 1);
    }
    queue.add(pending);
  }

  @Nullable PendingProposal peek() {
    return queue.peek();
  }

  PendingProposal remove() {
    PendingProposal next = queue.remove();
    served += Math.ceilDiv(next.bytes(), Math.max(1, newest.size()));
    newest.remove(next.client, next);
    return next;
  }

  void removeIf(Predicate<PendingProposal> isGone) {
    if (queue.removeIf(isGone)) {
      newest.clear();
      queue.forEach(each -> newest.merge(each.client, each, (a, b) -> a.turn > b.turn ? a : b));
    }
  }
}
