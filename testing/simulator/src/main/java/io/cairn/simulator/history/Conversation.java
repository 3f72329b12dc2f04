// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import java.util.List;

/**
 * The order of the messages on one watch stream. Each {@link Watching} record covers one watcher,
 * and so does not show the order across watchers.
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
    /** A message with events. Unlike a fragment, it ends at a revision boundary. */
    EVENTS,
    /** A message with events. More events from its last revision follow in the next message. */
    FRAGMENT,
    /** A progress notification: all events up to the message's revision have been sent. */
    PROGRESS,
    /**
     * Compaction has cancelled a watcher. The ID stays in use until the client cancels the watcher
     * too.
     */
    COMPACTED,
    /** A watcher has been cancelled. */
    CANCELED,
    /**
     * A watcher has been cancelled because its user has lost permission to read the watched range.
     */
    REVOKED
  }

  /**
   * One message on the watch stream.
   *
   * @param watcher the watcher's ID on the stream, or {@link #ALL} for a notification to every
   *     watcher
   * @param revision the revision of the message's last event. For a notification, this is the
   *     header revision. For other messages, it is 0
   */
  public record Said(long watcher, Kind kind, long revision) {}
}
