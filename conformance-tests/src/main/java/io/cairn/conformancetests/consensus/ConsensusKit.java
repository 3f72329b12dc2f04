// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Tests a consensus engine that is packaged in a jar together with its test fixture. */
public final class ConsensusKit extends FixtureKit<ConsensusFixture> {
  /** Creates the kit for the command-line runner. */
  public ConsensusKit() {
    super("consensus", "consensus engine", ConsensusFixture.class, Cluster::createMember);
  }

  @Override
  protected Report examine(String title, ConsensusFixture fixture, Consumer<String> progress) {
    return new ConsensusExamination(title, fixture).telling(progress).run();
  }
}
