// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.conformancetests.report.Given;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the suite on a transport that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenClientTransportConformance extends ClientTransportConformance {
  private final ClientTransportFixture fixture;

  GivenClientTransportConformance(ClientTransportFixture fixture, Duration timeout) {
    super(timeout);
    this.fixture = fixture;
  }

  @Override
  protected ClientTransportFixture fixture() {
    return fixture;
  }
}
