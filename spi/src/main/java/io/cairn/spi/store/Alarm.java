// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * An active alarm.
 *
 * @param memberId the affected member, or 0 if unknown
 * @param kind what is wrong
 */
public record Alarm(long memberId, Kind kind) {
  /** The kinds of alarms. */
  public enum Kind {
    /** No alarm. In a request, this value selects all kinds of alarms. */
    NONE,
    /** A member has reached its quota. */
    NOSPACE,
    /** The members' data is inconsistent. */
    CORRUPT,
    /** An unknown enum value (V10). */
    UNKNOWN
  }

  /** The actions of an alarm request. */
  public enum Action {
    /** Lists the alarms. */
    GET,
    /** Raises an alarm. */
    ACTIVATE,
    /** Clears an alarm. */
    DEACTIVATE,
    /** An unknown enum value (V10). */
    UNKNOWN
  }
}
