// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Report;
import java.time.Duration;
import java.util.function.Consumer;

/** Runs the transport kit programmatically. Not thread-safe. */
public final class TransportExamination {
  private final String subject;
  private final TransportFixture fixture;
  private Duration timeout = TransportSuite.TIMEOUT;
  private Consumer<String> progress = line -> {};

  /**
   * Creates an examination of the fixture's transport. {@code subject} is the transport's name in
   * the report.
   */
  public TransportExamination(String subject, TransportFixture fixture) {
    this.subject = subject;
    this.fixture = fixture;
  }

  /**
   * Sets the time to wait for expected events. The default is 20 s, or {@code
   * -Dcairn.event.seconds}.
   */
  public TransportExamination patience(Duration wanted) {
    timeout = wanted;
    return this;
  }

  /** Reports each failure to {@code listener} immediately, on the test's thread. */
  public TransportExamination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /** Returns all rules, in the order in which the report lists them. */
  public static Catalogue catalogue() {
    return TransportRules.CATALOGUE;
  }

  /** Runs the whole suite. */
  public Report run() {
    Examination examination =
        new Examination(TransportRules.CATALOGUE, subject)
            .given(TransportFixture.class, fixture)
            .given(Duration.class, timeout)
            .capabilities(fixture.transport().descriptor().capabilities())
            .telling(progress);
    return fixture instanceof ClientTransportFixture withClient
        ? examination
            .given(ClientTransportFixture.class, withClient)
            .run(GivenClientTransportConformance.class)
        : examination.run(GivenTransportConformance.class);
  }
}
