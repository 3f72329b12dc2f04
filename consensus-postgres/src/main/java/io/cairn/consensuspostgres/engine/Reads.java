// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusException.Kind;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The linearizable reads that are waiting for a read index. The index comes from an exchange with
 * the journal. That exchange must have begun after the read arrived (C7).
 */
@OnLane("journal")
final class Reads {
  /** The reads that arrived after the latest exchange with the journal began. */
  final Deque<Inbox.Read> arrived = new ArrayDeque<>();

  private final Deque<Inbox.Read> covered = new ArrayDeque<>();

  boolean isEmpty() {
    return arrived.isEmpty() && covered.isEmpty();
  }

  void exchangeBegins() {
    covered.addAll(arrived);
    arrived.clear();
  }

  void complete(long index) {
    while (!covered.isEmpty()) {
      covered.removeFirst().index().complete(index);
    }
  }

  void expire(long nowNanos) {
    fail(
        read -> nowNanos - read.deadlineNanos() >= 0,
        Kind.TIMED_OUT,
        "the database did not confirm the read in time");
  }

  void stop() {
    fail(_ -> true, Kind.STOPPED, "the member has stopped");
  }

  private void fail(Predicate<Inbox.Read> which, Kind kind, String message) {
    ConsensusException failure = null;
    for (Deque<Inbox.Read> reads : List.of(covered, arrived)) {
      while (!reads.isEmpty() && which.test(reads.getFirst())) {
        failure = failure == null ? new ConsensusException(kind, message) : failure;
        reads.removeFirst().index().completeExceptionally(failure);
      }
    }
  }
}
