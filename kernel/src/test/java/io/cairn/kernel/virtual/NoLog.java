// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.environment.EventLog;

/** A log that drops all messages. */
public final class NoLog implements EventLog {
  @Override
  public boolean writes(Level level) {
    return false;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    // The message is discarded.
  }
}
