// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProgressLedgerTest {
  private final ProgressLedger ledger = new ProgressLedger();

  @Test
  void reportThatAWatcherHasOvertakenDoesNotCoverIt() {
    long older = ledger.requests();
    ledger.requested();
    long newer = ledger.requests();
    ledger.requested();

    ledger.reported();
    assertThat(List.of(ledger.covers(older), ledger.covers(newer))).containsExactly(true, false);
    ledger.reported();

    assertThat(ledger.covers(newer)).isTrue();
  }

  @Test
  void evidenceOfOneWatcherSettlesTheRequestsThatWereDropped() {
    IntStream.range(0, 5).forEach(_ -> ledger.requested());

    ledger.reported();
    ledger.precedesReport(3);

    assertThat(IntStream.range(0, 5).filter(ledger::covers)).containsExactly(0, 1, 2, 3);
  }
}
