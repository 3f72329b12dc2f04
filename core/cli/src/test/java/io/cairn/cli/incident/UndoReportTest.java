// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.spi.store.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UndoReportTest {
  @ParameterizedTest
  @CsvSource({"0, true", "900, true", "1100, false"})
  void newerRowOfPutsIsOfferedIfItHasHalfThePaceOfTheCreation(long millis, boolean isOffered) {
    Burst creation = new Burst(2, 2, 60_000, 60_000, 40, Bytes.EMPTY);
    Burst loop = new Burst(3, 42, 30_000, 30_000 - millis, 40, Bytes.EMPTY);
    Burst routine = new Burst(43, 92, 25_000, 0, 50, Bytes.EMPTY);

    assertThat(UndoReport.newestSudden(List.of(routine, loop, creation)))
        .isEqualTo(isOffered ? loop : creation);
  }
}
