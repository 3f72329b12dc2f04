// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;

/**
 * A condition of a transaction, which the store evaluates at the commit. Conditions come from
 * {@link Key}, {@link Entry#isUnchanged} and {@link Lock#isStillHeld}. Immutable.
 */
public final class Condition {
  private final Compare compare;

  Condition(Compare compare) {
    this.compare = compare;
  }

  static Condition of(KeyRange keys, Compare.Target target, Compare.Result relation, long number) {
    return new Condition(
        new Compare(relation, target, keys, new Compare.Operand.Numeric(target, number)));
  }

  Compare compare() {
    return compare;
  }
}
