// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Runs the consensus kit programmatically. Not thread-safe. */
public final class ConsensusExamination {
  private final String subject;
  private final ConsensusFixture fixture;
  private Consumer<String> progress = line -> {};

  /**
   * Creates an examination of the fixture's engine. {@code subject} is the engine's name in the
   * report.
   */
  public ConsensusExamination(String subject, ConsensusFixture fixture) {
    this.subject = subject;
    this.fixture = fixture;
  }

  /** Reports each failure to {@code listener} immediately, on the test's thread. */
  public ConsensusExamination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /** Returns all rules, in the order in which the report lists them. */
  public static Catalogue catalogue() {
    return ConsensusRules.CATALOGUE;
  }

  /** Runs the whole suite. */
  public Report run() {
    return new Examination(ConsensusRules.CATALOGUE, subject)
        .given(ConsensusFixture.class, fixture)
        .capabilities(fixture.capabilities())
        .telling(progress)
        .run(GivenConsensusConformance.class);
  }
}
