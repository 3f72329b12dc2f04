// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Condition;
import io.cairn.client.Keys;
import io.cairn.client.Op;
import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.Arrays;

/**
 * Makes clients wait while one key exists, as {@code Barrier} of etcd's Go client does.
 *
 * <p>The key has no lease, so the barrier stays when its holder dies. A waiter passes at the first
 * release, even if the barrier is held again at once or that history is compacted. After an unknown
 * outcome, {@link #hold} and {@link #release} can be repeated. A hold that arrives late can hold
 * the barrier again, unless it depends on a lock.
 */
@ThreadSafe
public final class Barrier {
  private final CairnClient cairn;
  private final String key;

  private Barrier(CairnClient cairn, String key) {
    this.cairn = cairn;
    this.key = key;
  }

  /** Returns the barrier with that key. */
  public static Barrier of(CairnClient cairn, String key) {
    return new Barrier(cairn, Names.require(key, "barrier"));
  }

  /** Makes clients wait. Returns false if the barrier is already held, or a condition is false. */
  public boolean hold(Condition... conditions) {
    return commit(Keys.key(key).isAbsent(), conditions, Op.put(key, ""));
  }

  /** Lets all waiters pass. Returns false if the barrier is not held, or a condition is false. */
  public boolean release(Condition... conditions) {
    // A request that arrives late must not release the next hold.
    return cairn
        .get(key)
        .map(held -> commit(held.isUnchanged(), conditions, Op.delete(key)))
        .orElse(false);
  }

  /** Waits while the barrier is held. The wait continues through outages. */
  public void await() {
    var unused = await(Duration.ofNanos(Long.MAX_VALUE));
  }

  /** Waits while the barrier is held, and returns false if {@code timeout} passes first. */
  public boolean await(Duration timeout) {
    return cairn.awaitDeletion(key, timeout);
  }

  private boolean commit(Condition own, Condition[] others, Op operation) {
    Condition[] all = Arrays.copyOf(others, others.length + 1);
    all[others.length] = own;
    return cairn.when(all).then(operation).commit().succeeded();
  }
}
