// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.EventLog;
import java.util.List;
import java.util.function.Consumer;

/** A log that passes each event to a test, on the thread that wrote it. */
public record VirtualLog(Consumer<Event> listener) implements EventLog {
  /** Discards all events. */
  public static final EventLog SILENT = new VirtualLog(_ -> {});

  /** The arguments of one call of {@link #log}. */
  public record Event(Level level, String message, List<Field> fields) {
    /** Returns the message, followed by the fields. */
    public String text() {
      return message + " " + fields;
    }
  }

  @Override
  public boolean writes(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    listener.accept(new Event(level, message, List.of(fields)));
  }
}
