// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import org.junit.jupiter.api.Test;

/**
 * The one rule for the tests' classes. It reads them concurrently with {@link ArchitectureTest}.
 */
final class NoSleepingTest {
  @Test
  void testsKeepTheRule() {
    // The check also fails if there are no classes.
    CodeRules.NO_SLEEPING_TESTS.check(Product.testClasses());
  }
}
