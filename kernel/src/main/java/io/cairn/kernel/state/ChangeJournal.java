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

  /** The approximate heap size of a change or a row, without keys and values. */
  private static final long OVERHEAD_BYTES = 128;

  /**
   * The state after an applied log entry, and the rows that the entry changed.
   *
   * @param millis the time at which this member applied the entry
   * @param rows the changes that the entry made to {@link #TABLES}
   */
  public record Change(
      long index, long revision, long compactRevision, long millis, List<Mutation> rows) {}

  private final TimeSource time;

  // The journal's memory limit. It is set once before the first entry is applied, and the apply
  // lane reads it without the lock.
  private volatile long bytesMax;

  // Guarded by this. The journal holds every change after the entry `startIndex`.
  private final NavigableMap<Long, Change> changes = new TreeMap<>();
  private long startIndex;
  private long bytes;
  private long millis;

  /**
   * The state at the end of the newest batch. A later change in the same time window replaces this
   * value.
   */
  private @Nullable Change batchEnd;

  /** Creates a disabled journal for a member that has applied {@code appliedIndex}. */
  public ChangeJournal(TimeSource time, long appliedIndex) {
    this.time = time;
    this.startIndex = appliedIndex;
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
        advanceTime();
        add(new Change(index, revision, compactRevision, millis, kept));
      }
    }
  }

  /** Records the time at which {@code state} was published. */
  public void batchApplied(State state) {
    if (bytesMax > 0) {
      synchronized (this) {
        advanceTime();
        if (!changes.containsKey(state.appliedIndex())) {
          batchEnd =
              new Change(
                  state.appliedIndex(),
                  state.revision(),
                  state.compactRevision(),
                  millis,
                  List.of());
        }
      }
    }
  }

  /** Forgets everything, because a snapshot as of {@code appliedIndex} has been installed. */
  public synchronized void restart(long appliedIndex) {
    changes.clear();
    bytes = 0;
    batchEnd = null;
    startIndex = appliedIndex;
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
   * Updates the journal's time from the wall clock, but never moves it backwards. If a time window
   * has ended, adds that window's last batch to the journal.
   */
  private void advanceTime() {
    millis = Math.max(millis, time.wallMillis());
    Change last = batchEnd;
    batchEnd = null;
    if (last != null && last.millis() / WINDOW_MILLIS != millis / WINDOW_MILLIS) {
      add(last);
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
