// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;

/**
 * Reports a component's problems. If a plugin creates a component that implements this interface,
 * the server runs the check (P9).
 */
@ThreadSafe
public interface HealthCheck {
  /** The current problems; empty if all is well. This method must not block. */
  List<Problem> problems();

  /** How seriously a problem affects the member. */
  enum Severity {
    /** The member serves its clients, but an operator should act. */
    WARNING,
    /** The member cannot serve its clients, and reports that it is not ready. */
    FAILURE
  }

  /**
   * One problem. Unauthenticated clients may read it, so it must not contain a secret.
   *
   * @param what a sentence that says what happened
   * @param remedy a sentence that says what to do
   */
  record Problem(Severity severity, String what, String remedy) {}
}
