// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message that the store sends on a watch stream. */
public sealed interface WatchMessage {
  /**
   * The watch id for messages that are not about a particular watcher. Such a message either
   * refuses a new watcher or reports the progress of the whole stream.
   */
  long NO_ID = -1;

  /** The response header. Its revision is 0 if compaction has cancelled the watcher. */
  ResponseHeader header();

  /** The watcher that the message is about. */
  long watchId();

  /** The watcher was created. */
  record Created(ResponseHeader header, long watchId) implements WatchMessage {}

  /** The watcher was not created. */
  record Refused(ResponseHeader header, Reason reason) implements WatchMessage {
    @Override
    public long watchId() {
      return NO_ID;
    }
  }

  /**
   * The watcher was cancelled.
   *
   * @param compactRevision the compact revision if a compaction removed revisions that the watcher
   *     still needed; otherwise 0
   * @param reason why the watcher was cancelled; null if a compaction or the client cancelled it
   */
  record Canceled(
      ResponseHeader header, long watchId, long compactRevision, @Nullable Reason reason)
      implements WatchMessage {}

  /**
   * A message that delivers events to a watcher.
   *
   * @param runs the events in order; each slice is a sequence of encoded events (V4)
   * @param fragment whether the next message continues the events of this response
   */
  record Events(ResponseHeader header, long watchId, List<Bytes> runs, boolean fragment)
      implements WatchMessage {}

  /** All events up to the header's revision have been sent. */
  record Progress(ResponseHeader header, long watchId) implements WatchMessage {}
}
