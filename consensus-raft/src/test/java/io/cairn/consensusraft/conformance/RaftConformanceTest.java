// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.consensus.ConsensusKit;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import org.junit.jupiter.api.Test;

/** Tests Raft against the consensus contract. Every rule must be tested, none skipped. */
final class RaftConformanceTest {
  @Test
  void raftKeepsEveryRule() {
    Report report = new ConsensusKit().examine("raft", new RaftFixture());

    assertThat(report.resultsWith(Outcome.PASSED))
        .as(report::toText)
        .hasSize(new ConsensusKit().catalogue().rules().size());
    assertThat(report.conformant()).isTrue();
  }
}
