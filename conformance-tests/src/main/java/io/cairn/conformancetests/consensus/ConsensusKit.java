// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Examines a consensus engine in a jar, with a fixture in the same jar. */
public final class ConsensusKit extends FixtureKit<ConsensusFixture> {
  /** Called by the runner. */
  public ConsensusKit() {
    super("consensus", "consensus engine", ConsensusFixture.class, Cluster::createMember);
  }

  @Override
  protected Report examine(String title, ConsensusFixture fixture, Consumer<String> progress) {
    return new ConsensusExamination(title, fixture).telling(progress).run();
  }
}
