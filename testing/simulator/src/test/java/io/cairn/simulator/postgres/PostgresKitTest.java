// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.consensus.ConsensusKit;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The PostgreSQL engine satisfies the consensus contract on a simulated database. */
@Tag("slow")
final class PostgresKitTest {
  @Test
  void engineKeepsEveryRuleThatAppliesToASharedLog() {
    Report report = new ConsensusKit().examine("postgres", new SimulatedPostgres());

    assertThat(report.conformant()).as(report::toText).isTrue();
    assertThat(report.resultsWith(Outcome.NOT_APPLICABLE))
        .extracting(result -> result.rule().id())
        .containsExactly("C11", "C17");
    assertThat(report.resultsWith(Outcome.PASSED))
        .as(report::toText)
        .hasSize(new ConsensusKit().catalogue().rules().size() - 2);
  }
}
