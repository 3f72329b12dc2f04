// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Examines a TLS provider in a jar, with a fixture in the same jar. */
public final class TlsKit extends FixtureKit<TlsFixture> {
  /** Called by the runner. */
  public TlsKit() {
    super("tls", "TLS provider", TlsFixture.class, TlsFixture::provider);
  }

  @Override
  protected Report examine(String title, TlsFixture fixture, Consumer<String> progress) {
    return new TlsExamination(title, fixture).telling(progress).run();
  }
}
