// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class DeletedPutTest {
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void putIsFoldedExactlyOrNotAtAll(long seed) {
    Random random = new Random(seed);
    PageRows rows = new PageRows(false);
    int folded = 0;
    for (int i = 0; i < 10_000; i++) {
      long create = 1 + number(random, 61);
      long main = create + number(random, 61);
      int length = (int) number(random, 31);
      var record = new KeyRecord(create, main, (int) number(random, 31), 1 + number(random, 61));
      var put = new DeletedPut(record, RecordSize.of(length, -number(random, 3)));

      long code = put.code(Integer.MAX_VALUE);

      if (code != DeletedPut.UNFOLDED) {
        rows.setColumns(0, create, main + 1, 0, 0, length, code >>> Integer.SIZE, (int) code);
        assertThat(DeletedPut.of(rows, 0)).isEqualTo(put);
        folded++;
      }
      assertThat(put.code(0)).isEqualTo(code >>> Integer.SIZE == 0 ? code : DeletedPut.UNFOLDED);
    }
    assertThat(folded).isBetween(1000, 9000);
  }

  private static long number(Random random, int bitsMax) {
    return random.nextLong(1L << random.nextInt(bitsMax + 1));
  }
}
