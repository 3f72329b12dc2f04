// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Tests a transport that is packaged in a jar together with its test fixture. */
public final class TransportKit extends FixtureKit<TransportFixture> {
  /** Creates the kit for the command-line runner. */
  public TransportKit() {
    super("transport", "transport", TransportFixture.class, TransportFixture::transport);
  }

  @Override
  protected Report examine(String title, TransportFixture fixture, Consumer<String> progress) {
    return new TransportExamination(title, fixture).telling(progress).run();
  }
}
