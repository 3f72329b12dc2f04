// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Scale;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.kernel.command.Command.LeaseCheckpoint.Remaining;
import io.cairn.kernel.command.Command.LeaseRevoke;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of leases, which only the leader keeps.
 *
 * <table>
 *   <caption>A lease, as the leader sees it</caption>
 *   <tr><th>state</th><th>becomes</th><th>because</th></tr>
 *   <tr><td>inherited</td><td>running</td><td>its first renewal in this term</td></tr>
 *   <tr><td>inherited</td><td>due</td><td>its deadline has passed, and its turn has come</td></tr>
 *   <tr><td>running</td><td>running</td><td>a renewal resets its deadline</td></tr>
 *   <tr><td>running</td><td>due</td><td>its deadline passes</td></tr>
 *   <tr><td>due</td><td>gone</td><td>its revoke is applied; waiting renewals fail, because the
 * lease
 *       no longer exists</td></tr>
 *   <tr><td>any</td><td>unknown</td><td>this member no longer leads; waiting renewals complete as
 *   NotLeading</td></tr>
 * </table>
 *
 * <p>Leases that a new leader inherits may all reach their deadlines at once, and are revoked at a
 * limited rate. They take their turn after the running leases, and can be renewed until then.
 *
 * <p>A due lease is never renewed. A renewal promises that the lease lasts for another TTL, but the
 * command that revokes the lease may already be in the log. Deadlines are in milliseconds, because
 * the largest TTL does not fit into nanoseconds; rounding never lets a lease expire early.
 *
 * <p><b>Threads.</b> Any thread may call the methods. A single lock guards the map and the heap of
 * deadlines. It is usually held for just one operation, but {@link #promote} holds it while adding
 * all leases. No callbacks run under the lock.
 */
@ThreadSafe
final class LeaseClock implements LeaseRegistry.Listener {
  /** The checks of revoked leases are removed only if there are more than this many. */
  private static final int STALE_CHECKS_MIN = 1000;

  /** The outcome of a renewal. */
  sealed interface Renewal {
    /**
     * The lease was renewed for another {@code ttlSeconds}.
     *
     * @param checkpointed whether the log has a checkpoint of the lease. If so, the checkpoint must
     *     be reverted before the renewal is confirmed. Otherwise a later leader would take the
     *     remaining time from the checkpoint, and expire the lease too early
     */
    record Renewed(long ttlSeconds, boolean checkpointed) implements Renewal {}

    /** The lease does not exist in the state that this member has applied. */
    record Unknown() implements Renewal {}

    /**
     * The lease has passed its deadline. The stage completes with the final outcome of the renewal.
     */
    record Due(CompletionStage<Renewal> outcome) implements Renewal {}

    /** This member is not tracking lease deadlines. Only the leader tracks them. */
    record NotLeading() implements Renewal {}
  }

  private static final class Deadline {
    private final long id;
    private final long ttlSeconds;
    private final long grantIndex;
    private boolean isInherited;
    // Whether the applied state has a checkpoint of the lease.
    private boolean checkpointed;
    // The sequence number of the latest checkpoint proposed for the lease; 0 once that checkpoint
    // has been reverted.
    private long noted;
    // Written under the lock, and read without it for a list.
    private volatile long atMillis;

    // The future on which renewals wait once the lease has passed its deadline.
    private @Nullable CompletableFuture<Renewal> waiting;

    private Deadline(Lease lease, long atMillis) {
      this.id = lease.id();
      this.ttlSeconds = lease.ttlSeconds();
      this.grantIndex = lease.grantIndex();
      this.checkpointed = lease.remainingSeconds() > 0;
      this.atMillis = atMillis;
    }

    private boolean isDue(long nowMillis) {
      return !isInherited && nowMillis >= atMillis;
    }
  }

  /**
   * A priority queue entry that says when to check a lease for expiry. Each deadline that is not
   * inherited has exactly one entry. A renewal moves the deadline but leaves the entry alone. If
   * the check finds that the deadline has moved, it is rescheduled.
   */
  private record Check(long atMillis, Deadline deadline) {}

  private static final Comparator<Check> BY_TIME =
      Comparator.comparingLong(Check::atMillis).thenComparingLong(check -> check.deadline().id);

  private static final Renewal UNKNOWN = new Renewal.Unknown();
  private static final Renewal NOT_LEADING = new Renewal.NotLeading();

  private final TimeSource time;
  private final Object lock = new Object();
  // Maps each lease ID to its deadline. The lock guards its changes, and all fields below.
  // The map's order is undefined, so code that iterates over it sorts the result.
  private final Map<Long, Deadline> deadlines = new ConcurrentHashMap<>();
  private final PriorityQueue<Check> checks = new PriorityQueue<>(BY_TIME);
  // The leases at the beginning of the term, by deadline. Some are no longer inherited.
  private Queue<Deadline> inherited = new ArrayDeque<>();
  // The term in which this member tracks deadlines; 0 if it is not tracking them.
  private long term;
  private long renewals;
  private long notes;

  LeaseClock(TimeSource time) {
    this.time = time;
  }

  /** Returns the term in which this member tracks deadlines, or 0 if it is not tracking them. */
  long term() {
    synchronized (lock) {
      return term;
    }
  }

  /**
   * Starts tracking lease deadlines. Each lease gets its full TTL, or its remaining time if it has
   * a checkpoint. {@code extensionMillis} is added to give clients time to find this leader.
   */
  void promote(long newTerm, List<Lease> leases, long extensionMillis) {
    demote();
    synchronized (lock) {
      long now = nowMillis();
      term = newTerm;
      List<Deadline> all = new ArrayList<>(leases.size());
      for (Lease lease : leases) {
        long left = lease.remainingSeconds() > 0 ? lease.remainingSeconds() : lease.ttlSeconds();
        Deadline deadline = new Deadline(lease, after(now, left) + extensionMillis);
        deadline.isInherited = true;
        deadlines.put(deadline.id, deadline);
        all.add(deadline);
      }
      all.sort(Comparator.<Deadline>comparingLong(d -> d.atMillis).thenComparingLong(d -> d.id));
      inherited = new ArrayDeque<>(all);
    }
  }

  /** Forgets all deadlines. */
  void demote() {
    List<CompletableFuture<Renewal>> waiting = new ArrayList<>();
    synchronized (lock) {
      term = 0;
      for (Deadline deadline : deadlines.values()) {
        if (deadline.waiting != null) {
          waiting.add(deadline.waiting);
        }
      }
      deadlines.clear();
      checks.clear();
      inherited = new ArrayDeque<>();
    }
    waiting.forEach(stage -> stage.complete(NOT_LEADING));
  }

  @Override
  public void granted(Lease lease) {
    synchronized (lock) {
      long now = nowMillis();
      if (term != 0) {
        Deadline deadline = new Deadline(lease, after(now, lease.ttlSeconds()));
        deadlines.put(lease.id(), deadline);
        checks.add(new Check(deadline.atMillis, deadline));
      }
    }
  }

  @Override
  public void revoked(long id) {
    @Nullable CompletableFuture<Renewal> waiting;
    synchronized (lock) {
      Deadline deadline = deadlines.remove(id);
      if (deadline == null) {
        return;
      }
      deadline.isInherited = false;
      waiting = deadline.waiting;
      // Revoking a lease leaves its scheduled check in the priority queue until the check is due.
      // If a client kept granting and revoking long-lived leases, the queue would grow without
      // bound. So remove the stale checks once they outnumber the leases.
      if (checks.size() > 2 * deadlines.size() + Scale.count(STALE_CHECKS_MIN)) {
        checks.removeIf(check -> deadlines.get(check.deadline().id) != check.deadline());
      }
    }
    if (waiting != null) {
      waiting.complete(UNKNOWN);
    }
  }

  @Override
  public void checkpointed(Lease lease) {
    synchronized (lock) {
      Deadline deadline = deadlines.get(lease.id());
      if (deadline != null) {
        deadline.checkpointed = lease.remainingSeconds() > 0;
      }
    }
  }

  /** Moves the deadline of a running lease as {@link #renew} does, but promises nothing. */
  void extend(long id) {
    synchronized (lock) {
      long now = nowMillis();
      Deadline deadline = deadlines.get(id);
      if (deadline != null && !deadline.isDue(now)) {
        extend(deadline, now);
      }
    }
  }

  /** A response may have reported the extension by a new leader, so no deadline moves back. */
  private void extend(Deadline deadline, long nowMillis) {
    long later = Math.max(deadline.atMillis, after(nowMillis, deadline.ttlSeconds));
    deadline.atMillis = later;
    if (deadline.isInherited) {
      deadline.isInherited = false;
      checks.add(new Check(later, deadline));
    }
  }

  /** Resets a lease to its full TTL, counted from now. */
  Renewal renew(long id) {
    synchronized (lock) {
      long now = nowMillis();
      if (term == 0) {
        return NOT_LEADING;
      }
      Deadline deadline = deadlines.get(id);
      if (deadline == null) {
        return UNKNOWN;
      }
      if (deadline.isDue(now)) {
        CompletableFuture<Renewal> waiting = deadline.waiting;
        if (waiting == null) {
          waiting = new CompletableFuture<>();
          deadline.waiting = waiting;
        }
        return new Renewal.Due(waiting);
      }
      extend(deadline, now);
      renewals++;
      return new Renewal.Renewed(deadline.ttlSeconds, deadline.checkpointed || deadline.noted != 0);
    }
  }

  /** The number of renewals so far. */
  long renewals() {
    synchronized (lock) {
      return renewals;
    }
  }

  /**
   * Returns up to {@code max} expired leases, in order of their deadlines, the inherited ones last.
   * A lease that still exists after {@code retryMillis} is returned again.
   */
  List<Long> takeDue(int max, long retryMillis) {
    List<Long> due = new ArrayList<>();
    synchronized (lock) {
      long now = nowMillis();
      @Nullable Check check = checks.peek();
      while (due.size() < max && check != null && check.atMillis() <= now) {
        checks.remove();
        Deadline deadline = check.deadline();
        if (deadlines.get(deadline.id) == deadline) {
          if (deadline.atMillis <= now) {
            due.add(deadline.id);
            checks.add(new Check(now + retryMillis, deadline));
          } else {
            checks.add(new Check(deadline.atMillis, deadline));
          }
        }
        check = checks.peek();
      }
      while (due.size() < max && !inherited.isEmpty()) {
        Deadline first = inherited.element();
        if (first.isInherited) {
          if (first.atMillis > now) {
            break;
          }
          first.isInherited = false;
          due.add(first.id);
          checks.add(new Check(now + retryMillis, first));
        }
        inherited.remove();
      }
    }
    return due;
  }

  /**
   * Returns a checkpoint that records the remaining time of the leases in {@code ids}. Leases with
   * at most {@code minSeconds} left are skipped. Each recorded lease is marked, so that its next
   * renewal reverts the checkpoint.
   */
  LeaseCheckpoint note(List<Long> ids, long minSeconds) {
    List<Remaining> noted = new ArrayList<>();
    synchronized (lock) {
      long now = nowMillis();
      notes++;
      long newestGrant = 0;
      for (long id : ids) {
        Deadline deadline = deadlines.get(id);
        long left = deadline == null ? 0 : Math.ceilDiv(deadline.atMillis - now, 1000L);
        if (deadline != null && left > minSeconds && left < deadline.ttlSeconds) {
          deadline.noted = notes;
          newestGrant = Math.max(newestGrant, deadline.grantIndex);
          noted.add(new Remaining(id, left));
        }
      }
      return new LeaseCheckpoint(noted, term, newestGrant);
    }
  }

  /** The number of checkpoints that {@link #note} has returned. */
  long notes() {
    synchronized (lock) {
      return notes;
    }
  }

  /**
   * Records that the lease's checkpoints with sequence numbers up to and including {@code upTo}
   * have been reverted. Call this method after the revert command has been applied.
   */
  void reverted(long id, long upTo) {
    synchronized (lock) {
      Deadline deadline = deadlines.get(id);
      if (deadline != null && deadline.noted <= upTo) {
        deadline.noted = 0;
      }
    }
  }

  /**
   * Returns the command that revokes an expired lease. Returns null if the lease has not expired,
   * or if this member is no longer tracking deadlines in the term {@code sinceTerm}.
   */
  @Nullable LeaseRevoke revokeIfDue(long id, long sinceTerm) {
    synchronized (lock) {
      long now = nowMillis();
      Deadline deadline = deadlines.get(id);
      return term == sinceTerm && deadline != null && deadline.isDue(now)
          ? new LeaseRevoke(id, sinceTerm, deadline.grantIndex)
          : null;
    }
  }

  /**
   * The remaining time of a lease, rounded towards zero; negative only if the lease is due.
   *
   * @return milliseconds, or null if this member has no deadline for the lease
   */
  @Nullable Long remainingMillis(long id) {
    synchronized (lock) {
      long now = nowMillis();
      Deadline deadline = deadlines.get(id);
      if (deadline == null) {
        return null;
      }
      return deadline.isDue(now) ? deadline.atMillis - now : Math.max(0, deadline.atMillis - now);
    }
  }

  /**
   * Returns the IDs of exactly these leases, earliest deadline first. Those without a deadline come
   * first, in the given order.
   */
  List<Long> sortByDeadline(List<Lease> leases) {
    // A renewal must not move a deadline during the sort.
    record Dated(long id, long atMillis) {}
    return leases.stream()
        .map(lease -> {
          Deadline deadline = deadlines.get(lease.id());
          return new Dated(lease.id(), deadline == null ? Long.MIN_VALUE : deadline.atMillis);
        })
        .sorted(Comparator.comparingLong(Dated::atMillis))
        .map(Dated::id)
        .toList();
  }

  /**
   * Returns the IDs of all leases, earliest deadline first, or null if this member is not tracking
   * deadlines. A lease that is granted or revoked meanwhile may be missing.
   */
  @Nullable List<Long> idsByDeadline() {
    // Without the lock, so that renewals and the apply lane do not wait for the copy.
    long before = term();
    List<Check> all = new ArrayList<>();
    deadlines.values().forEach(deadline -> all.add(new Check(deadline.atMillis, deadline)));
    if (before == 0 || term() != before) {
      return null;
    }
    all.sort(BY_TIME);
    return all.stream().map(check -> check.deadline().id).distinct().toList();
  }

  /**
   * The deadline {@code seconds} after {@code nowMillis}, rounded up so that no lease expires
   * early.
   */
  private static long after(long nowMillis, long seconds) {
    return nowMillis + 1 + seconds * 1000;
  }

  /**
   * The current time in milliseconds, rounded down. Call it under the lock: with an older reading,
   * a thread could renew a lease whose revoke another has just proposed.
   */
  private long nowMillis() {
    return Math.floorDiv(time.nanos(), 1_000_000L);
  }
}
