// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the archive suite on a fixture that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenArchiveConformance extends ArchiveConformance {
  private final ArchiveFixture fixture;

  GivenArchiveConformance(ArchiveFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected ArchiveFixture fixture() {
    return fixture;
  }
}
