// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps the errors that are logged, each with its fields. */
public final class RecordingLog implements EventLog {
  public final List<String> errors = new CopyOnWriteArrayList<>();

  @Override
  public boolean writes(Level level) {
    return level == Level.ERROR;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    if (writes(level)) {
      errors.add(message + " " + Arrays.toString(fields));
    }
  }
}
