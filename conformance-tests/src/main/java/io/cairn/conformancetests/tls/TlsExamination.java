// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Runs the TLS kit programmatically. Not thread-safe. */
public final class TlsExamination {
  private final String subject;
  private final TlsFixture fixture;
  private Consumer<String> progress = line -> {};

  /**
   * Creates an examination of the fixture's provider. {@code subject} is the provider's name in the
   * report.
   */
  public TlsExamination(String subject, TlsFixture fixture) {
    this.subject = subject;
    this.fixture = fixture;
  }

  /** Reports each failure to {@code listener} immediately, on the test's thread. */
  public TlsExamination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /** Returns all rules, in the order in which the report lists them. */
  public static Catalogue catalogue() {
    return TlsRules.CATALOGUE;
  }

  /** Runs the whole suite. */
  public Report run() {
    return new Examination(TlsRules.CATALOGUE, subject)
        .given(TlsFixture.class, fixture)
        .telling(progress)
        .run(GivenTlsConformance.class);
  }
}
