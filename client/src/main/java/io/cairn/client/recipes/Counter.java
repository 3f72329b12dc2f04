// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Entry;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Optional;

/**
 * A number that clients change atomically. It is stored as decimal text, and is 0 while its key is
 * missing.
 *
 * <p>An addition that returns has counted exactly once. After an {@link OutcomeUnknownException},
 * it counts once or not at all.
 */
@ThreadSafe
public final class Counter {
  private final CairnClient cairn;
  private final String key;

  private Counter(CairnClient cairn, String key) {
    this.cairn = cairn;
    this.key = key;
  }

  /** Returns the counter with that key. */
  public static Counter of(CairnClient cairn, String key) {
    return new Counter(cairn, Names.require(key, "counter"));
  }

  /** Reads the number. */
  public long get() {
    return parse(cairn.get(key).map(Entry::value));
  }

  /**
   * Adds {@code delta}, and returns the sum.
   *
   * @throws ArithmeticException if the sum overflows; the counter then stays unchanged
   */
  public long add(long delta) {
    return Stm.call(cairn, stm -> add(stm, delta));
  }

  /** Adds {@code delta} as part of a transaction in the same namespace, and returns the sum. */
  public long add(Stm stm, long delta) {
    stm.requireNamespaceOf(cairn, key);
    long sum = Math.addExact(parse(stm.get(key)), delta);
    stm.put(key, Long.toString(sum));
    return sum;
  }

  private long parse(Optional<String> text) {
    try {
      return Long.parseLong(text.orElse("0").strip());
    } catch (NumberFormatException e) {
      throw new IllegalStateException("the counter '" + key + "' does not hold an integer", e);
    }
  }
}
