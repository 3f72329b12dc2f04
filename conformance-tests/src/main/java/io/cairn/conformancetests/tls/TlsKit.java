// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Tests a TLS provider that is packaged in a jar together with its test fixture. */
public final class TlsKit extends FixtureKit<TlsFixture> {
  /** Creates the kit for the command-line runner. */
  public TlsKit() {
    super("tls", "TLS provider", TlsFixture.class, TlsFixture::provider);
  }

  @Override
  protected Report examine(String title, TlsFixture fixture, Consumer<String> progress) {
    return new TlsExamination(title, fixture).telling(progress).run();
  }
}
