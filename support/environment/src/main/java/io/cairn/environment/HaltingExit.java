// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;

/**
 * Terminates the process at once, without running any code that would rely on the inconsistent
 * state.
 */
@ThreadSafe
public final class HaltingExit implements ProcessExit {
  /** The exit code of a process that ended because of an error. */
  public static final int EXIT_CODE = 1;

  private final EventLog log;

  /** Logs the reason to {@code log}. */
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
