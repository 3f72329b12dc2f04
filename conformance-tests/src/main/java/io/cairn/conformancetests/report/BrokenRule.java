// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import org.jspecify.annotations.Nullable;

/**
 * A failure that names its own rule. A test throws it if it examines several rules at once. The
 * report shows the whole message under that rule, whatever {@link TestsRule} says.
 */
public final class BrokenRule extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final String rule;

  /** Creates a failure of the rule with this ID. */
  public BrokenRule(String rule, String message) {
    this(rule, message, null);
  }

  /** Creates a failure of the rule with this ID, with the exception that showed it. */
  public BrokenRule(String rule, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.rule = rule;
  }

  /** The ID of the rule. */
  public String rule() {
    return rule;
  }
}
