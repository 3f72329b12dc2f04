// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Contender;
import io.cairn.client.Contender.Vacancy;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Lock;
import io.cairn.client.Query;
import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.Optional;

/**
 * Limits how many clients hold a permit at once. Waiters are served in order of arrival, and only
 * the first one watches the holders.
 *
 * <p>Each permit is a {@link Lock}, with the same guarantees when an outcome is unknown, a lease is
 * lost or history is compacted. The number of permits is not stored: a client enters while there
 * are fewer holders than its own number, so a rolling restart can change it.
 */
@ThreadSafe
public final class SharedSemaphore {
  private final Contender contender;

  private SharedSemaphore(Contender contender) {
    this.contender = contender;
  }

  /** Returns the semaphore with that name, which owns all keys below {@code name/}. */
  public static SharedSemaphore of(CairnClient cairn, String name, int permits) {
    if (permits <= 0) {
      throw new IllegalArgumentException("a semaphore needs a permit or more, but has " + permits);
    }
    String prefix = Names.require(name, "semaphore") + "/holders/";
    Keys holders = Keys.prefix(prefix);
    Contender.Finder freePermit =
        id -> {
          Listing now = cairn.list(Query.of(holders).keysOnly().limit(1));
          var vacancy =
              new Vacancy(Keys.key(prefix + id), holders.hasNoneCreatedAfter(now.revision()));
          return now.total() < permits ? Optional.of(vacancy) : Optional.empty();
        };
    return new SharedSemaphore(cairn.contender(name + "/waiters").claiming(freePermit, holders));
  }

  /** Returns a copy whose permits stay held for {@code ttl} after this process has died. */
  public SharedSemaphore withTtl(Duration ttl) {
    return new SharedSemaphore(contender.withTtl(ttl));
  }

  /** Waits for a permit. Closing the lock returns it. */
  public Lock acquire() {
    return contender.acquire();
  }

  /**
   * Waits at most {@code timeout} for a permit. A permit that is free by then is taken, even ahead
   * of other waiters.
   */
  public Optional<Lock> tryAcquire(Duration timeout) {
    return contender.tryAcquire(timeout);
  }
}
