// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

/** An invariant is violated, which is a bug in Cairn or in a plugin. The process exits. */
public final class InvariantViolation extends Error {
  private static final long serialVersionUID = 1L;

  /** Creates the error with a message that states what went wrong. */
  public InvariantViolation(String message) {
    super(message);
  }

  /**
   * Throws an {@link InvariantViolation} if {@code holds} is false.
   *
   * @param expectation the text that follows "expected that" in the error message. Pass a constant,
   *     so that the check allocates nothing
   */
  public static void check(boolean holds, String expectation) {
    if (!holds) {
      throw new InvariantViolation("invariant violated: expected that " + expectation);
    }
  }
}
