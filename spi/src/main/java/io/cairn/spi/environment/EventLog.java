// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/**
 * The member's log: one line per event with named fields, in etcd's form.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> A call may block on a pipe or file, so do not log
 * per-request events.
 */
@ThreadSafe
public interface EventLog {
  /** The severity of an event. */
  enum Level {
    /** Detail for developers. */
    DEBUG,
    /** Normal operation. */
    INFO,
    /** Something an operator may want to act on. */
    WARN,
    /** Something an operator has to act on. */
    ERROR,
    /** The reason why the process exits. */
    FATAL
  }

  /**
   * A named value that is attached to a log event.
   *
   * @param name the name, in lower case with hyphens; the same as in etcd's logs if etcd has the
   *     event
   * @param value a string, number, boolean or list of these
   */
  record Field(String name, Object value) {}

  /** Whether events of {@code level} are written at all. */
  boolean writes(Level level);

  /** Writes one event. */
  void log(Level level, String message, Field... fields);

  /** Creates a {@link Field}. */
  static Field field(String name, Object value) {
    return new Field(name, value);
  }

  /** Writes an event of level {@link Level#INFO}. */
  default void info(String message, Field... fields) {
    log(Level.INFO, message, fields);
  }

  /** Writes an event of level {@link Level#WARN}. */
  default void warn(String message, Field... fields) {
    log(Level.WARN, message, fields);
  }

  /** Writes an event of level {@link Level#ERROR}. */
  default void error(String message, Field... fields) {
    log(Level.ERROR, message, fields);
  }
}
