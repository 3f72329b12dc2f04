// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.time.Duration;

/** Tests a transport that is packaged in a jar together with its test fixture. */
public final class TransportKit extends FixtureKit<TransportFixture> {
  private final Duration timeout;

  /** Creates the kit for the command-line runner. */
  public TransportKit() {
    this(Timeouts.EVENT);
  }

  /** Creates a kit that waits for an expected event for {@code timeout}. */
  public TransportKit(Duration timeout) {
    super(
        TransportRules.CATALOGUE, "transport", TransportFixture.class, TransportFixture::transport);
    this.timeout = timeout;
  }

  @Override
  protected Report runSuites(Examination examination, TransportFixture fixture) {
    examination
        .given(Duration.class, timeout)
        .capabilities(fixture.transport().descriptor().capabilities());
    return fixture instanceof ClientTransportFixture withClient
        ? examination
            .given(ClientTransportFixture.class, withClient)
            .run(GivenClientTransportConformance.class)
        : examination.run(GivenTransportConformance.class);
  }
}
