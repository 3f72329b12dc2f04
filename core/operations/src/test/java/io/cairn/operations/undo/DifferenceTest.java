// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import org.junit.jupiter.api.Test;

final class DifferenceTest {
  /** Another client may write an equal value while the reversal runs. */
  @Test
  void reversalIsGuardedByTheRevisionOfTheUndo() {
    Bytes key = Bytes.utf8("k");
    Difference deletion = new Difference(key, new KeyValue(key, 2, 2, 1, key, 0), null);

    assertThat(deletion.reversed(7).write().compares())
        .containsExactly(
            new Compare(
                Compare.Result.EQUAL,
                Compare.Target.MOD,
                KeyRange.single(key),
                new Compare.Operand.Numeric(Compare.Target.MOD, 7)));
  }
}
