// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.history.Watching;
import io.cairn.simulator.history.Watching.Received;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * A range that a client watches, and the revision that the client has reached. The client can
 * resume the watch on a new stream any number of times.
 */
@OnLane("simulation")
final class WatchedRange {
  private final KeyRange range;
  private final Watching.Flags flags;
  private final boolean progressNotify;
  private final boolean fragment;

  /** The first revision that has not been received yet; 0 while that revision is unknown. */
  private long next;

  // The start revision of the last request.
  private long startRevision;
  private long createdRevision = -1;
  private List<Received> messages = new ArrayList<>();

  /** Picks a random range to watch. If {@code narrow} is true, the range is a single key. */
  WatchedRange(Rng rng, boolean narrow) {
    this.range =
        narrow
            ? KeyRange.single(Bytes.utf8("k" + (char) ('a' + rng.below(RandomKeys.BUSY_MAX))))
            : RandomKeys.range(rng);
    this.flags = new Watching.Flags(rng.below(6) == 0, rng.below(6) == 0, rng.below(2) == 0);
    this.progressNotify = rng.below(2) == 0;
    this.fragment = rng.below(2) == 0;
  }

  /** Whether everything up to {@code revision} has been received. */
  boolean hasReached(WatchingClient.Events events, long revision) {
    return next > revision || (next > 0 && !events.any(range, flags, next, revision));
  }

  /** Whether the start revision of the last request is above {@code revision}. */
  boolean beginsAfter(long revision) {
    return startRevision > revision;
  }

  /** Makes the next watch request start at {@code revision}. */
  void restartFrom(long revision) {
    next = revision;
  }

  /** Builds a watch request that starts at the first revision not yet received. */
  WatchRequest request(long watchId) {
    startRevision = next;
    createdRevision = -1;
    messages = new ArrayList<>();
    return new WatchRequest(
        range.key(),
        range.end(),
        startRevision,
        progressNotify,
        flags.noPut(),
        flags.noDelete(),
        flags.prevKv(),
        watchId,
        fragment);
  }

  void created(long revision) {
    createdRevision = revision;
    if (next == 0) {
      next = revision + 1;
    }
  }

  /** Records events and returns the last revision among them. */
  long takeEvents(WatchMessage.Events message, Recorder recorder) {
    List<Watching.Event> events = new ArrayList<>();
    for (Bytes run : message.runs()) {
      EventFormat.forEach(
          run, (deletion, kv, previous) -> events.add(recorder.event(deletion, kv, previous)));
    }
    messages.add(
        recorder.once(
            new Received.Events(
                message.header().revision(), List.copyOf(events), message.fragment())));
    long last = 0;
    if (!events.isEmpty()) {
      last = KeyValueFormat.decode(events.getLast().keyValue()).modRevision();
      // If the message is a fragment, its last revision is incomplete and does not count as
      // received.
      next = Math.max(next, message.fragment() ? last : last + 1);
    }
    return last;
  }

  void progress(long revision) {
    // Progress notifications are frequent. If several arrive in a row, keep only the last one.
    if (!messages.isEmpty()
        && messages.getLast() instanceof Received.Progress(long before)
        && before <= revision) {
      messages.removeLast();
    }
    messages.add(new Received.Progress(revision));
    next = Math.max(next, revision + 1);
  }

  void compacted(long compactRevision) {
    messages.add(new Received.Compacted(compactRevision));
    next = compactRevision;
  }

  /**
   * Records the messages received since the last watch request. Does nothing if that request got no
   * response.
   */
  void record(int client, long member, Recorder recorder) {
    if (createdRevision >= 0) {
      recorder.watched(
          new Watching(
              client, member, range, startRevision, flags, createdRevision, List.copyOf(messages)));
      createdRevision = -1;
    }
  }
}
