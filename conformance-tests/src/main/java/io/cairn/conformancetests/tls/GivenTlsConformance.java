// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the suite on a TLS provider that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenTlsConformance extends TlsConformance {
  private final TlsFixture fixture;

  GivenTlsConformance(TlsFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected TlsFixture fixture() {
    return fixture;
  }
}
