// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;
import java.util.stream.Collectors;

/** A member's log, which writes warnings and errors to the journal. */
@ThreadSafe
final class JournalLog implements EventLog {
  private final Journal journal;
  private final String member;

  JournalLog(Journal journal, String member) {
    this.journal = journal;
    this.member = member;
  }

  @Override
  public boolean writes(Level level) {
    return level.compareTo(Level.WARN) >= 0;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    if (writes(level)) {
      String values =
          Arrays.stream(fields)
              .map(field -> field.name() + "=" + field.value())
              .collect(Collectors.joining(", "));
      journal.note(member + " warns: " + message + (values.isEmpty() ? "" : " (" + values + ")"));
    }
  }
}
