// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Paces refusals, so that they do not use up the 100 attempts of etcd's Go client.
 *
 * <p>An attempt waits on this member for a quarter of its request's age before it may be refused. A
 * client with another member thus leaves at once, and one without backs off exponentially.
 *
 * <p>Attempts are not numbered, and a proxy hides their connection. But a request is no older than
 * the run of refusals of its content, and has used no more than the longest timeout in that run.
 * Taking different requests for the same one only makes them wait longer, as they would on etcd.
 */
@ThreadSafe
public final class RefusalPacer {
  private static final long MILLI = 1_000_000;
  private static final int SLOTS = 1 << 14;

  /** A client needs this long to try all its endpoints. */
  private static final long ROUND_NANOS = 50 * MILLI;

  /** The store's own timeout comes later. The Go client does not repeat a login after that. */
  private static final long WAIT_NANOS_MAX = 6_000 * MILLI;

  private record Run(long beginNanos, long endNanos, long timeoutNanos) {}

  private final LongSupplier clock;
  private final AtomicReferenceArray<@Nullable Run> runs = new AtomicReferenceArray<>(SLOTS);

  // Any event loop may write these. A lost update costs a request one more attempt.
  private volatile boolean isActive;
  private volatile long refusedNanos;

  RefusalPacer(LongSupplier clock) {
    this.clock = clock;
  }

  /** Whether a run may be in progress. If not, a request's content need not be hashed. */
  public boolean isActive() {
    if (isActive && clock.getAsLong() - refusedNanos > memoryNanos(WAIT_NANOS_MAX)) {
      isActive = false;
    }
    return isActive;
  }

  /**
   * Returns how long an attempt waits before it may be refused.
   *
   * @param remainingNanos the time until its deadline, or {@link Long#MAX_VALUE}
   */
  public long waitNanos(int content, long remainingNanos) {
    long now = clock.getAsLong();
    Run run = find(content, remainingNanos, now);
    long age = now - run.beginNanos;
    if (remainingNanos != Long.MAX_VALUE) {
      age = Math.min(age, run.timeoutNanos - remainingNanos);
    }
    // The wait must leave the time for an attempt elsewhere.
    return Math.min(waitAtAge(age), remainingNanos / 2);
  }

  /** Records a refusal. The arguments describe the attempt as it arrived. */
  public void refused(int content, long remainingNanos) {
    long now = clock.getAsLong();
    Run run = find(content, remainingNanos, now);
    runs.set(
        slot(content, remainingNanos),
        new Run(
            run.beginNanos,
            now + memoryNanos(waitAtAge(now - run.beginNanos)),
            Math.max(run.timeoutNanos, remainingNanos)));
    activate();
  }

  /** Records the refusal of an attempt that arrived while the pacer was not active. */
  public void activate() {
    refusedNanos = clock.getAsLong();
    isActive = true;
  }

  private Run find(int content, long remainingNanos, long now) {
    Run run = runs.get(slot(content, remainingNanos));
    return run != null && now - run.endNanos < 0 ? run : new Run(now, now, remainingNanos);
  }

  private static long waitAtAge(long ageNanos) {
    return Math.clamp((ageNanos - ROUND_NANOS) / 4, 0, WAIT_NANOS_MAX);
  }

  /** Before a request returns, it may wait on each of the other members. */
  private static long memoryNanos(long waitNanos) {
    return 1_000 * MILLI + 16 * waitNanos;
  }

  private static int slot(int content, long remainingNanos) {
    return ((content ^ (content >>> 16)) << 1 | (remainingNanos == Long.MAX_VALUE ? 1 : 0))
        & (SLOTS - 1);
  }
}
