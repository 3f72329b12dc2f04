// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.ConsensusKit;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the kit on an engine that runs only as the first member. */
final class SingleMemberKitTest {
  @Test
  void engineForOneMemberConformsWithoutReplication() {
    Report report = new ConsensusKit().examine("one member", new Alone());

    assertThat(report.verdict())
        .as(report::toText)
        .startsWith("CONFORMANT")
        .contains("capabilities: none");
    assertThat(report.resultsWith(Outcome.PASSED))
        .extracting(result -> result.rule().id())
        .contains("C1", "C7", "C8", "C11", "C12", "C1-C16");
    assertThat(report.resultsWith(Outcome.NOT_APPLICABLE))
        .extracting(result -> result.rule().id())
        .contains("C2", "C13");
  }

  private static final class Alone implements ConsensusFixture {
    @Override
    public Consensus member(ConsensusOptions options, Surroundings around) {
      assertThat(options.bootstrap()).hasSizeLessThan(2);
      return new RaftFixture().member(options, around);
    }

    @Override
    public List<String> capabilities() {
      return List.of();
    }
  }
}
