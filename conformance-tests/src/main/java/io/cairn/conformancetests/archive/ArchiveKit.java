// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Tests an object store. The store and its test fixture must be packaged in a jar. */
public final class ArchiveKit extends FixtureKit<ArchiveFixture> {
  /** Creates the kit for the command-line runner. */
  public ArchiveKit() {
    super(ArchiveRules.CATALOGUE, "object store", ArchiveFixture.class, ArchiveKit::openAndClose);
  }

  @Override
  protected Report runSuites(Examination examination, ArchiveFixture fixture) {
    return examination.run(GivenArchiveConformance.class);
  }

  private static void openAndClose(ArchiveFixture fixture) {
    try {
      fixture.open("kit").close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
