// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/**
 * Terminates the process when continuing would be unsafe: after a failed sync, a violated invariant
 * or an uncaught error.
 */
@ThreadSafe
@FunctionalInterface
public interface ProcessExit {
  /**
   * Reports {@code cause} and terminates the process. This method never returns normally. In a
   * simulation, it stops only the member and then throws. In a program that handles the failure of
   * its embedded server, it stops only the member and blocks forever.
   *
   * @param what a message that says what went wrong, where, and what to do about it
   */
  Error fail(String what, Throwable cause);
}
