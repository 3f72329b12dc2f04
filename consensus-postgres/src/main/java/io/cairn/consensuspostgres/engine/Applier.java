// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.internal.Scale;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Queues committed entries for the apply lane, and makes all state machine calls that run on that
 * lane (C9).
 */
@ThreadSafe
final class Applier {
  private static final long QUEUED_BYTES_MAX = 4 << 20;

  /** The approximate memory overhead per queued entry, not counting the payload. */
  private static final int ENTRY_BYTES = 96;

  private final StateMachine machine;
  private final SeenFile seen;
  private final Lane lane;
  private final Runnable wake;
  private final long queuedBytesMax = Scale.bytes(QUEUED_BYTES_MAX);

  // The total size of the queued entries, in bytes. The journal lane increases the value, and the
  // apply lane decreases it.
  private final AtomicLong queuedBytes = new AtomicLong();

  // The last applied log position, which the apply lane updates. The value is immutable, so any
  // thread may read it.
  private volatile AppliedPoint point;

  /**
   * Creates the applier. It calls {@code wake} when the queue can accept entries again, or when the
   * term or the membership has changed.
   */
  Applier(StateMachine machine, SeenFile seen, Lane lane, Runnable wake) {
    this.seen = seen;
    this.machine = machine;
    this.lane = lane;
    this.wake = wake;
    this.point = machine.appliedPoint();
  }

  AppliedPoint point() {
    return point;
  }

  boolean hasRoom() {
    return queuedBytes.get() < queuedBytesMax;
  }

  /**
   * Queues entries to be applied. For entries that change the membership, {@code changes} maps the
   * log index to the change.
   */
  void submit(List<CommittedEntry> entries, Map<Long, ConfigurationChange> changes) {
    long sum = 0;
    for (CommittedEntry entry : entries) {
      sum += ENTRY_BYTES + entry.payload().length();
      machine.committed(
          entry.index(), changes.containsKey(entry.index()) ? Bytes.EMPTY : entry.payload());
    }
    long bytes = sum;
    queuedBytes.addAndGet(bytes);
    lane.execute(() -> {
      long term = point.term();
      // Clients get their responses while the entries are applied, so the index is recorded first.
      seen.raise(entries.getLast().index(), 0);
      apply(entries, changes);
      seen.raise(point.index(), machine.revision());
      boolean wasFull = queuedBytes.getAndAdd(-bytes) >= queuedBytesMax;
      if (wasFull || !changes.isEmpty() || point.term() != term) {
        wake.run();
      }
    });
  }

  void announce(Leadership leadership) {
    lane.execute(() -> machine.leadership(leadership));
  }

  /** Installs a complete snapshot (C15), and then runs {@code done} on the apply lane. */
  void install(SnapshotSink sink, AppliedPoint at, Runnable done) {
    lane.execute(() -> {
      sink.install();
      point = at;
      seen.raise(at.index(), machine.revision());
      done.run();
    });
  }

  /** Makes the state durable after the queued entries have been applied. */
  void makeDurable() {
    lane.execute(machine::makeDurable);
  }

  /** Like {@link #makeDurable}, but later entries need not wait. */
  void beginMakingDurable() {
    lane.execute(machine::beginMakingDurable);
  }

  /** Runs {@code next} after all queued work has finished. No more work may be queued. */
  void stop(Runnable next) {
    lane.execute(() -> seen.close(next));
  }

  private void apply(List<CommittedEntry> entries, Map<Long, ConfigurationChange> changes) {
    int from = 0;
    for (Map.Entry<Long, ConfigurationChange> change : changes.entrySet()) {
      int at = (int) (change.getKey() - entries.getFirst().index());
      applyCommands(entries.subList(from, at));
      CommittedEntry entry = entries.get(at);
      Configuration members = point.configuration();
      if (machine.applyChange(entry, change.getValue())) {
        members = changed(members, change.getValue());
      }
      point = new AppliedPoint(entry.index(), entry.term(), members);
      from = at + 1;
    }
    applyCommands(entries.subList(from, entries.size()));
  }

  private void applyCommands(List<CommittedEntry> entries) {
    if (!entries.isEmpty()) {
      machine.apply(entries);
      CommittedEntry last = entries.getLast();
      point = new AppliedPoint(last.index(), last.term(), point.configuration());
    }
  }

  private static Configuration changed(Configuration before, ConfigurationChange change) {
    Set<Long> voters = new TreeSet<>(before.voters());
    Set<Long> learners = new TreeSet<>(before.learners());
    switch (change.kind()) {
      case ADD_VOTER, PROMOTE -> {
        learners.remove(change.member());
        voters.add(change.member());
      }
      case ADD_LEARNER -> learners.add(change.member());
      case REMOVE -> {
        voters.remove(change.member());
        learners.remove(change.member());
      }
      case UPDATE -> {}
    }
    return new Configuration(List.copyOf(voters), List.copyOf(learners));
  }
}
