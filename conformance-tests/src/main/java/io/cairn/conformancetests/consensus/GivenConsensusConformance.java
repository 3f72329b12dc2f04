// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the suite on an engine that was passed to the examination. */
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
