// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the decorator suite on a fixture that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenDecoratorConformance extends DecoratorConformance {
  private final DecoratorFixture fixture;

  GivenDecoratorConformance(DecoratorFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected DecoratorFixture fixture() {
    return fixture;
  }
}
