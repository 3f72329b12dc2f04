// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.metrics.MetricSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the reads that are waiting for a read index. Reads that the raft lane dequeues together
 * share one request to the core.
 */
@OnLane("raft")
final class ReadWaiters {
  /** A group of reads that share one read-index request. */
  static final class Group {
    private final List<CompletableFuture<Long>> futures = new ArrayList<>();
    private final long deadline;
    private boolean done;

    Group(long deadline) {
      this.deadline = deadline;
    }

    void add(CompletableFuture<Long> future) {
      futures.add(future);
    }

    boolean isEmpty() {
      return futures.isEmpty();
    }
  }

  private final Deque<Group> groups = new ArrayDeque<>();
  private @Nullable Group open;

  /**
   * The number of callers that got no read index, and the number that timed out. Any thread may
   * read these counters.
   */
  private final LongAdder failed = new LongAdder();

  private final LongAdder timedOut = new LongAdder();

  /**
   * Returns the group that new reads join. If there is none, this method creates a group with the
   * given timeout.
   */
  Group openAt(long now, long timeoutNanos) {
    Group group = open;
    if (group == null) {
      group = new Group(now + timeoutNanos);
      groups.addLast(group);
      open = group;
    }
    return group;
  }

  /** Closes the current group, so that later reads start a new group. */
  void close() {
    open = null;
  }

  void complete(Group group, long index) {
    if (!group.done) {
      group.done = true;
      group.futures.forEach(future -> future.complete(index));
    }
    forgetDone();
  }

  void fail(Group group, ConsensusException.Kind kind, String message) {
    if (!group.done) {
      group.done = true;
      failed.add(group.futures.size());
      if (kind == ConsensusException.Kind.TIMED_OUT) {
        timedOut.add(group.futures.size());
      }
      group.futures.forEach(
          future -> future.completeExceptionally(new ConsensusException(kind, message)));
    }
    forgetDone();
  }

  /** Fails the groups whose deadline has passed, and returns them. */
  List<Group> expire(long now) {
    List<Group> expired = new ArrayList<>(0);
    while (!groups.isEmpty() && groups.getFirst().deadline - now <= 0) {
      expired.add(groups.getFirst());
      fail(
          groups.getFirst(),
          ConsensusException.Kind.TIMED_OUT,
          "timed out waiting for a read index");
    }
    return expired;
  }

  void failAll(ConsensusException.Kind kind, String message) {
    while (!groups.isEmpty()) {
      fail(groups.getFirst(), kind, message);
    }
  }

  /** Reports the number of failed reads. */
  @OnLane("any")
  void collect(MetricSink sink) {
    sink.counter("etcd_server_read_indexes_failed_total", "Read index requests that failed.")
        .add(failed.sum());
    sink.counter("etcd_server_slow_read_indexes_total", "Read index requests that timed out.")
        .add(timedOut.sum());
  }

  private void forgetDone() {
    while (!groups.isEmpty() && groups.getFirst().done) {
      groups.removeFirst();
    }
  }
}
