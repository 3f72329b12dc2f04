// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import java.util.List;

/**
 * The order of the messages on one watch stream. The {@link Watching} records of its watchers do
 * not contain that order.
 *
 * @param client the client of the stream
 * @param member the member that served it
 * @param messages the messages, in order
 */
public record Conversation(int client, long member, List<Said> messages) {
  /** The watcher ID that stands for all watchers of the stream. */
  public static final long ALL = -1;

  /** Copies the list. */
  public Conversation {
    messages = List.copyOf(messages);
  }

  /** The kind of a message. */
  public enum Kind {
    /** A watcher was created. */
    CREATED,
    /** A message that carries all remaining events of its last revision. */
    EVENTS,
    /** Events whose last revision continues in the next message. */
    FRAGMENT,
    /** Everything up to the revision has been sent. */
    PROGRESS,
    /**
     * Compaction has cancelled a watcher. The ID stays in use until the client cancels the watcher
     * too.
     */
    COMPACTED,
    /** A watcher has been cancelled. */
    CANCELED,
    /** A watcher has been cancelled because its user may no longer read its range. */
    REVOKED
  }

  /**
   * A message.
   *
   * @param watcher the watcher's ID on the stream, or {@link #ALL} for a notification to every
   *     watcher
   * @param revision the revision of the message's last event, or of the header for a notification;
   *     otherwise 0
   */
  public record Said(long watcher, Kind kind, long revision) {}
}
