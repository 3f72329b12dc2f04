// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;

/**
 * Terminates the process immediately. No further code runs, because the state may be inconsistent.
 */
@ThreadSafe
public final class HaltingExit implements ProcessExit {
  /** The exit code of a process that ended because of an error. */
  public static final int EXIT_CODE = 1;

  private final EventLog log;

  /** Creates an exit handler that writes the reason for the exit to {@code log}. */
  public HaltingExit(EventLog log) {
    this.log = log;
  }

  @Override
  public Error fail(String what, Throwable cause) {
    try {
      log.log(Level.FATAL, what, EventLog.field("error", cause));
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
    throw new AssertionError("the process has been halted");
  }
}
