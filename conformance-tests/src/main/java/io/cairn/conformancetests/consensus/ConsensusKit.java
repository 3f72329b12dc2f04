// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.PrintStream;
import java.util.List;

/** Examines a consensus engine in a jar, with a fixture in the same jar. */
public final class ConsensusKit implements KitCommand {
  /** Called by the runner. */
  public ConsensusKit() {}

  @Override
  public String name() {
    return "consensus";
  }

  @Override
  public String summary() {
    return "whether a consensus engine keeps the contract io.cairn.spi.consensus";
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines("engine");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    String name = options.require("--fixture");
    String subject = "engine of '" + name + "'";
    return FixtureJars.examine(
        options,
        ConsensusFixture.class,
        Cluster::createMember,
        fixture -> {
          progress.println("examining the " + subject);
          return new ConsensusExamination(subject, fixture).telling(progress::println).run();
        });
  }
}
