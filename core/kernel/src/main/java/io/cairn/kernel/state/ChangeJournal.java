// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records recent changes to leases, users, roles and the compact revision, along with timestamps
 * for log entries. The key history contains none of this information, but the archiver needs it to
 * make every revision restorable. Followers keep the journal too, so that a new leader can continue
 * the archive.
 *
 * <p>The journal records nothing until it is enabled. When it reaches its memory limit, it drops
 * the oldest changes.
 *
 * <p>Entries carry no time, so a change gets the time at which this member applies it. That is the
 * time of the write only if the member is up to date, which {@link #confirm} establishes.
 *
 * <p><b>Threads.</b> The apply lane writes, and the archive lane reads.
 */
@ThreadSafe
public final class ChangeJournal {
  /**
   * The tables whose row changes are recorded. Members and alarms are left out, because they do not
   * apply to a cluster that is restored from the archive.
   */
  public static final List<Table> TABLES = List.of(Tables.LEASES, Tables.AUTH);

  /**
   * The resolution of the batch timestamps. Time is divided into windows of this length, and only
   * the last batch in each window is recorded.
   */
  private static final long WINDOW_MILLIS = 100;

  /** A smaller difference between two clocks, or a smaller step of one clock, is ignored. */
  public static final long SKEW_MILLIS_MAX = 1000;

  /** How long after a confirmation this member counts as up to date. */
  private static final long CONFIRMED_MILLIS = 2000;

  private static final long NEVER = Long.MIN_VALUE;

  /** The approximate heap size of a change or a row, without keys and values. */
  private static final long OVERHEAD_BYTES = 144;

  /** How far the time of a change can be trusted. */
  public enum Timing {
    /** The member was up to date. */
    PROMPT,
    /** The member may have been catching up, or replaying its log. */
    LATE,
    /** The wall clock was set since the preceding change. */
    STEPPED
  }

  /**
   * The time of a change.
   *
   * @param millis the time at which this member applied the change
   * @param earliestMillis the earliest time at which the write can have been acknowledged, by the
   *     clock of the preceding change
   */
  public record Stamp(long millis, Timing timing, long earliestMillis) {}

  /**
   * Entries after {@code index} were acknowledged after {@code uptimeMillis} on the monotonic
   * clock.
   */
  private record Confirmation(long index, long uptimeMillis) {}

  /**
   * The state after an applied log entry, and the rows that the entry changed.
   *
   * @param rows the changes that the entry made to {@link #TABLES}
   */
  public record Change(
      long index, long revision, long compactRevision, Stamp stamp, List<Mutation> rows) {}

  private final TimeSource time;

  // The journal's memory limit. It is set once before the first entry is applied, and the apply
  // lane reads it without the lock.
  private volatile long bytesMax;

  // Guarded by this. The journal holds every change after the entry `startIndex`.
  private final NavigableMap<Long, Change> changes = new TreeMap<>();
  private long startIndex;
  private long bytes;
  private long lastIndex;

  /** The wall clock minus the monotonic clock at the newest change. */
  private long offsetMillis;

  private long confirmedMillis = NEVER;

  /** The newest confirmation. It takes effect when its entry has been recorded. */
  private Confirmation offered = new Confirmation(0, NEVER);

  /**
   * The state at the end of the newest batch. A later change in the same time window replaces this
   * value.
   */
  private @Nullable Change batchEnd;

  /** Creates a disabled journal for a member that has applied {@code appliedIndex}. */
  public ChangeJournal(TimeSource time, long appliedIndex) {
    this.time = time;
    this.startIndex = appliedIndex;
    this.lastIndex = appliedIndex;
    this.offsetMillis = time.wallMillis() - TimeUnit.NANOSECONDS.toMillis(time.nanos());
  }

  /** Starts recording changes. Call this method before the first entry is applied. */
  public void enable(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Records a log entry that changed the compact revision or table rows. {@code rows} may include
   * any table, but only changes to {@link #TABLES} are kept.
   */
  public void entryApplied(long index, long revision, long compactRevision, List<Mutation> rows) {
    if (bytesMax > 0) {
      List<Mutation> kept = rows.stream().filter(row -> TABLES.contains(row.table())).toList();
      synchronized (this) {
        add(new Change(index, revision, compactRevision, stamp(index), kept));
      }
    }
  }

  /** Records the time at which {@code state} was published. */
  public void batchApplied(State state) {
    if (bytesMax > 0) {
      synchronized (this) {
        if (state.appliedIndex() > lastIndex) {
          batchEnd =
              new Change(
                  state.appliedIndex(),
                  state.revision(),
                  state.compactRevision(),
                  stamp(state.appliedIndex()),
                  List.of());
        }
      }
    }
  }

  /**
   * Records that no entry after {@code index} had been acknowledged at the monotonic time {@code
   * nanos}.
   */
  public synchronized void confirm(long index, long nanos) {
    acceptOffered();
    offered = new Confirmation(index, TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  /** Whether the changes after {@code index} take a quarter of the memory limit. */
  public synchronized boolean isCrowdedAfter(long index) {
    return changes.tailMap(index, false).values().stream().mapToLong(ChangeJournal::bytesOf).sum()
        > bytesMax / 4;
  }

  /** Forgets everything, because a snapshot as of {@code appliedIndex} has been installed. */
  public synchronized void restart(long appliedIndex) {
    changes.clear();
    bytes = 0;
    batchEnd = null;
    startIndex = appliedIndex;
    lastIndex = appliedIndex;
  }

  /**
   * Returns up to {@code countMax} changes that follow the log entry {@code index}, in order. The
   * newest ones may not be published yet.
   *
   * @return nothing if some of the requested changes have been dropped or were never recorded
   */
  public synchronized Optional<List<Change>> findAfter(long index, int countMax) {
    if (index < startIndex) {
      return Optional.empty();
    }
    List<Change> found = new ArrayList<>();
    for (Change change : changes.tailMap(index, false).values()) {
      found.add(change);
      if (found.size() == countMax) {
        return Optional.of(found);
      }
    }
    if (batchEnd != null && batchEnd.index() > index) {
      found.add(batchEnd);
    }
    return Optional.of(found);
  }

  /**
   * Returns the time of a change that ends at {@code index}. The change absorbs the preceding batch
   * if their times are alike. Otherwise that batch is added to the journal.
   */
  private Stamp stamp(long index) {
    acceptOffered();
    lastIndex = index;
    Stamp now = readClocks();
    Change last = batchEnd;
    batchEnd = null;
    if (last == null) {
      return now;
    }
    if (last.stamp().timing() == now.timing()
        && last.stamp().millis() / WINDOW_MILLIS == now.millis() / WINDOW_MILLIS) {
      return new Stamp(now.millis(), now.timing(), last.stamp().earliestMillis());
    }
    add(last);
    return now;
  }

  private Stamp readClocks() {
    long uptime = TimeUnit.NANOSECONDS.toMillis(time.nanos());
    long millis = time.wallMillis();
    long formerOffset = offsetMillis;
    offsetMillis = millis - uptime;
    boolean late = confirmedMillis < uptime - CONFIRMED_MILLIS;
    long earliest = confirmedMillis == NEVER ? 0 : formerOffset + (late ? confirmedMillis : uptime);
    if (Math.abs(offsetMillis - formerOffset) > SKEW_MILLIS_MAX) {
      return new Stamp(millis, Timing.STEPPED, earliest);
    }
    return new Stamp(millis, late ? Timing.LATE : Timing.PROMPT, earliest);
  }

  private void acceptOffered() {
    if (offered.index() <= lastIndex) {
      confirmedMillis = offered.uptimeMillis();
    }
  }

  private void add(Change change) {
    changes.put(change.index(), change);
    bytes += bytesOf(change);
    while (bytes > bytesMax) {
      Change oldest = changes.pollFirstEntry().getValue();
      bytes -= bytesOf(oldest);
      startIndex = oldest.index();
    }
  }

  private static long bytesOf(Change change) {
    long sum = OVERHEAD_BYTES;
    for (Mutation row : change.rows()) {
      sum += OVERHEAD_BYTES;
      if (row instanceof Mutation.Put put) {
        sum += put.key().length() + (long) put.value().length();
      }
    }
    return sum;
  }
}
