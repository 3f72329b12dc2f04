// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps compacted revisions for the watchers that have not been sent them yet.
 *
 * <p>A watcher holds only revision numbers, so a compaction could remove the events that it is
 * about to be sent. When a compaction is published, this class pins the history for such watchers.
 * The pin lapses once each of them has passed the compaction or has a client that does not read,
 * and at the latest by the limits of {@link RevisionPins}. A client that waits for the space, as
 * with a defragmentation, takes precedence over slow watchers.
 */
@ThreadSafe
final class RetainedHistory {
  /**
   * A client that takes no message for this long no longer delays a compaction. No watcher delays
   * an awaited compaction for longer, so that it ends within etcdctl's timeout.
   */
  static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** What the hub has seen of a store. */
  private record Seen(StateStore store, long compactRevision, RevisionPins.@Nullable Pin pin) {}

  private final StatePublisher statePublisher;
  private final RevisionPins pins;
  private final TimeSource time;

  // The apply lane replaces both. It frees no record before it has done so.
  private volatile Seen seen;
  private volatile @Nullable Laggards laggards;

  RetainedHistory(StatePublisher statePublisher, RevisionPins pins) {
    this.statePublisher = statePublisher;
    this.pins = pins;
    this.time = pins.time();
    State state = statePublisher.state();
    this.seen = new Seen(state.store(), state.compactRevision(), null);
  }

  /** The oldest revision whose events are all in the views that the caller has already opened. */
  @SuppressWarnings("ReferenceEquality") // A snapshot brings another store.
  long oldestRevision() {
    State state = statePublisher.state();
    Seen last = seen;
    if (last.store != state.store()) {
      return state.compactRevision();
    }
    return last.pin != null && last.pin.isKept() ? last.pin.revision() : last.compactRevision;
  }

  /**
   * Takes note of a published state, whose revisions have been queued for the watchers.
   *
   * @param watchers lists all watchers
   */
  @OnLane("apply")
  @SuppressWarnings("ReferenceEquality") // A snapshot brings another store.
  void published(State state, Supplier<List<Watcher>> watchers) {
    Seen last = seen;
    RevisionPins.Pin pin = last.pin != null && last.pin.isKept() ? last.pin : null;
    if (state.store() == last.store && state.compactRevision() > last.compactRevision) {
      Laggards behind = new Laggards(watchers.get(), oldestRevision(), state.compactRevision());
      long needed = behind.firstUnsent;
      if (needed < state.compactRevision()) {
        laggards = behind;
        pin = pins.delay(pin, last.compactRevision, this::limitNanos);
        pin.advance(Math.min(needed, last.compactRevision));
      }
    } else if (state.store() == last.store && pin == last.pin) {
      return;
    }
    if (pin == null) {
      laggards = null;
    }
    seen = new Seen(state.store(), state.compactRevision(), pin);
  }

  private long limitNanos(boolean awaited) {
    Laggards behind = laggards;
    if (behind == null || !behind.remain()) {
      return 0;
    }
    return awaited ? STALL_NANOS : TimeUnit.MILLISECONDS.toNanos(RevisionPins.HELD_MILLIS_MAX);
  }

  /** The watchers that a compaction has overtaken. The lock of {@link RevisionPins} guards them. */
  private final class Laggards {
    private final List<Watcher> watchers = new ArrayList<>();
    private final long compactRevision;
    private long firstUnsent = Long.MAX_VALUE;
    private long checkedNanos = time.nanos();

    Laggards(List<Watcher> all, long oldestRevision, long compactRevision) {
      this.compactRevision = compactRevision;
      for (Watcher watcher : all) {
        long first = watcher.stream.inbox().firstUnsent(watcher);
        if (isBehind(first, oldestRevision)) {
          watchers.add(watcher);
          firstUnsent = Math.min(firstUnsent, first);
        }
      }
      var _ = findStalled();
    }

    boolean remain() {
      long oldest = oldestRevision();
      watchers.removeIf(watcher -> !isBehind(watcher.stream.inbox().firstUnsent(watcher), oldest));
      if (time.nanos() - checkedNanos >= STALL_NANOS) {
        checkedNanos = time.nanos();
        Set<StreamInbox> stalled = findStalled();
        watchers.removeIf(watcher -> stalled.contains(watcher.stream.inbox()));
      }
      return !watchers.isEmpty();
    }

    /** A watcher that needs a revision below the oldest is lost anyway. */
    private boolean isBehind(long first, long oldestRevision) {
      return first >= oldestRevision && first < compactRevision;
    }

    private Set<StreamInbox> findStalled() {
      return watchers.stream()
          .map(watcher -> watcher.stream.inbox())
          .distinct()
          .filter(StreamInbox::takeStalled)
          .collect(Collectors.toCollection(LinkedHashSet::new));
    }
  }
}
