// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which records a comparison reads. These reads delay the apply lane of every member. */
final class ComparesTest {
  private static final int KEYS = 100;
  private static final long LEASE = 7;

  @AutoClose private final KeyIndex index = new KeyIndex();

  /** The number of records of each look-up. */
  private final List<Integer> lookups = new ArrayList<>();

  private final Compares compares = new Compares(index.writer(), this::fetch);

  @BeforeEach
  void putKeys() {
    for (int i = 0; i < KEYS; i++) {
      index.writer().put(key(i), i + 2, 0, 0, LEASE);
    }
  }

  @Test
  void valuesOfRangeAreReadManyAtOnce() {
    assertThat(holds(Compare.Target.VALUE, new Compare.Operand.Value(Bytes.utf8("v")))).isTrue();

    assertThat(lookups.stream().mapToInt(count -> count).sum()).isEqualTo(KEYS);
    assertThat(lookups).hasSizeLessThan(12);
    assertThat(lookups)
        .allSatisfy(count -> assertThat(count).isLessThanOrEqualTo(Compares.READ_AT_ONCE));
  }

  @Test
  void firstValueThatDiffersEndsTheComparison() {
    assertThat(holds(Compare.Target.VALUE, new Compare.Operand.Value(Bytes.utf8("w")))).isFalse();

    assertThat(lookups).containsExactly(1);
  }

  @Test
  void numbersNeedNoRecords() {
    assertThat(holds(Compare.Target.LEASE, numeric(Compare.Target.LEASE, LEASE))).isTrue();
    assertThat(holds(Compare.Target.LEASE, numeric(Compare.Target.LEASE, 8))).isFalse();
    assertThat(holds(Compare.Target.VERSION, numeric(Compare.Target.VERSION, 1))).isTrue();

    assertThat(lookups).isEmpty();
  }

  private boolean holds(Compare.Target target, Compare.Operand operand) {
    return compares.hold(List.of(new Compare(Compare.Result.EQUAL, target, KeyRange.ALL, operand)));
  }

  private static Compare.Operand numeric(Compare.Target target, long value) {
    return new Compare.Operand.Numeric(target, value);
  }

  private void fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    lookups.add(count);
    for (int i = 0; i < count; i++) {
      into[i] =
          KeyValueFormat.encode(
              new KeyValue(key((int) mains[i] - 2), mains[i], mains[i], 1, Bytes.utf8("v"), LEASE));
    }
  }

  private static Bytes key(int i) {
    return Bytes.utf8("key" + (1000 + i));
  }
}
