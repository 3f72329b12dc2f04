// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** The suite on a fixture that was passed to the examination. */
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
