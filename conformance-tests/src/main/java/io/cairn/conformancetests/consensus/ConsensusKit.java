// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests a consensus engine that is packaged in a jar together with its test fixture. */
public final class ConsensusKit extends FixtureKit<ConsensusFixture> {
  /** Creates the kit for the command-line runner. */
  public ConsensusKit() {
    super(
        ConsensusRules.CATALOGUE,
        "consensus engine",
        ConsensusFixture.class,
        Cluster::createMember);
  }

  @Override
  protected Report runSuites(Examination examination, ConsensusFixture fixture) {
    return examination.capabilities(fixture.capabilities()).run(GivenConsensusConformance.class);
  }
}
