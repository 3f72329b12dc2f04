// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.environment.ThreadSafe;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Recognizes refused requests that keep coming back, because their client has no other member.
 *
 * <p>etcd's Go client gives up after 100 attempts, which take 2.5 s. Such a request is better off
 * waiting for this member. The client does not number its attempts, but they share their connection
 * and content, and each has less time left. New requests have their whole timeout. A request that
 * is mistaken for a repeat only waits as well.
 *
 * <p>Nothing is computed or kept unless the member has just refused a request.
 */
@ThreadSafe
public final class RepeatedRequests {
  private static final long MILLI = 1_000_000;
  private static final int ENTRIES_MAX = 8192;
  private static final long MEMORY_NANOS = 10_000 * MILLI;

  /** A client with other members does not choose this one this often in a row. */
  private static final int ATTEMPTS = 12;

  /** With one endpoint, the client pauses for 25 ms before each attempt. */
  private static final long PAUSE_NANOS_MIN = 15 * MILLI;

  /** A later deadline probably belongs to a whole job, and does not identify a request. */
  private static final long TIMEOUT_NANOS_MAX = 120_000 * MILLI;

  /** Without a deadline, only a short pause tells an attempt from a new and equal request. */
  private static final long PAUSE_NANOS_MAX = 100 * MILLI;

  private record Key(String connection, int content) {}

  private record Attempts(int count, long timeoutNanos, long lastNanos) {}

  private final LongSupplier clock;

  // Both maps are guarded by this, and ordered by the time of the last change.
  private final SequencedMap<Key, Attempts> requests = new LinkedHashMap<>();
  private final SequencedMap<String, Long> captives = new LinkedHashMap<>();
  private long refusedNanos;

  // Written under the lock. A stale value costs a request one more attempt.
  private volatile boolean isActive;

  RepeatedRequests(LongSupplier clock) {
    this.clock = clock;
  }

  /** Records that the member has told a client to repeat a request. */
  public synchronized void refused() {
    refusedNanos = clock.getAsLong();
    isActive = true;
  }

  /** Whether requests have been refused lately. If not, the methods below return false. */
  public boolean isActive() {
    return isActive;
  }

  /** Records the arrival of a request, and returns whether it should wait for this member. */
  public synchronized boolean arrived(String connection, int content, long timeoutNanos) {
    long now = clock.getAsLong();
    if (!isActive || now - refusedNanos > MEMORY_NANOS) {
      isActive = false;
      requests.clear();
      captives.clear();
      return false;
    }
    boolean hasDeadline = timeoutNanos <= TIMEOUT_NANOS_MAX;
    Key key = new Key(connection, content);
    Attempts attempts = requests.get(key);
    if (attempts == null || now - attempts.lastNanos > (hasDeadline ? 10 : 1) * PAUSE_NANOS_MAX) {
      attempts = new Attempts(1, timeoutNanos, now);
    } else if ((hasDeadline ? attempts.timeoutNanos - timeoutNanos : now - attempts.lastNanos)
        >= PAUSE_NANOS_MIN) {
      // Of several equal requests, this follows the oldest.
      attempts = new Attempts(attempts.count + 1, timeoutNanos, now);
    }
    remember(requests, key, attempts);
    boolean isRepeat = attempts.count >= ATTEMPTS;
    if (isRepeat && hasDeadline) {
      remember(captives, connection, now);
    }
    return isRepeat || isCaptive(connection);
  }

  /** Whether a request has just shown that the client of a connection has no other member. */
  public synchronized boolean isCaptive(String connection) {
    Long since = captives.get(connection);
    return since != null && clock.getAsLong() - since <= MEMORY_NANOS;
  }

  private static <K, V> void remember(SequencedMap<K, V> map, K key, V value) {
    map.putLast(key, value);
    if (map.size() > ENTRIES_MAX) {
      map.pollFirstEntry();
    }
  }
}
