// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests a TLS provider that is packaged in a jar together with its test fixture. */
public final class TlsKit extends FixtureKit<TlsFixture> {
  /** Creates the kit for the command-line runner. */
  public TlsKit() {
    super(TlsRules.CATALOGUE, "TLS provider", TlsFixture.class, TlsFixture::provider);
  }

  @Override
  protected Report runSuites(Examination examination, TlsFixture fixture) {
    return examination.run(GivenTlsConformance.class);
  }
}
