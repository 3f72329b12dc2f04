// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Runs the access control kit programmatically. Not thread-safe. */
public final class AccessExamination {
  private final String subject;
  private final AccessFixture fixture;
  private Consumer<String> progress = line -> {};

  /**
   * Creates an examination of the fixture's access control implementation. {@code subject} is the
   * implementation's name in the report.
   */
  public AccessExamination(String subject, AccessFixture fixture) {
    this.subject = subject;
    this.fixture = fixture;
  }

  /**
   * Sets the listener that receives each failure as it happens. The listener is called on the
   * test's thread.
   */
  public AccessExamination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /** Returns all rules, in the order in which the report lists them. */
  public static Catalogue catalogue() {
    return AccessRules.CATALOGUE;
  }

  /** Runs the whole suite. */
  public Report run() {
    return new Examination(AccessRules.CATALOGUE, subject)
        .given(AccessFixture.class, fixture)
        .telling(progress)
        .run(GivenAccessConformance.class);
  }
}
