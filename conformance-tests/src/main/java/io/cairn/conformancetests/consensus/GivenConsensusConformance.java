// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the suite on a consensus engine that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenConsensusConformance extends ConsensusConformance {
  private final ConsensusFixture fixture;

  GivenConsensusConformance(ConsensusFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected ConsensusFixture fixture() {
    return fixture;
  }
}
