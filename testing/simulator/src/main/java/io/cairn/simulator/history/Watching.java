// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.List;

/**
 * The request that created a watcher, and all messages that the watcher received.
 *
 * @param client its client
 * @param member the member that served it
 * @param range the keys
 * @param startRevision the first revision to send; 0 for the next one
 * @param flags further options
 * @param createdRevision the revision in the header of the message that confirmed the watcher's
 *     creation
 * @param messages its messages, in order
 */
public record Watching(
    int client,
    long member,
    KeyRange range,
    long startRevision,
    Flags flags,
    long createdRevision,
    List<Received> messages) {
  /** A watcher's options, other than its range and start revision. */
  public record Flags(boolean noPut, boolean noDelete, boolean prevKv) {
    /** The default options: the watcher receives all events, without previous key-values. */
    public static final Flags NONE = new Flags(false, false, false);
  }

  /** A message to a watcher. */
  public sealed interface Received {
    /**
     * A message that carries events.
     *
     * @param fragment whether the last revision continues in the next message
     */
    record Events(long headerRevision, List<Event> events, boolean fragment) implements Received {}

    /** A progress notification: all events up to {@code revision} have been sent. */
    record Progress(long revision) implements Received {}

    /**
     * The watcher was cancelled because the history was compacted up to {@code compactRevision}.
     */
    record Compacted(long compactRevision) implements Received {}
  }

  /**
   * A put or deletion of one key.
   *
   * @param keyValue the encoded key-value
   * @param previous the encoded previous key-value; empty if there is none
   */
  public record Event(boolean deletion, Bytes keyValue, Bytes previous) {}
}
