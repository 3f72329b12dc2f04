// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The send queue of one link, bounded by message count and bytes.
 *
 * <p>The first message wakes the event loop. Further messages are only queued, so a burst needs one
 * wake-up and is sent as one batch. Messages beyond the bound are dropped. After one drop has been
 * reported, further drops go unreported until the queue has drained.
 *
 * <p><b>Threads.</b> Any thread may {@link #add}; the other methods are called by the loop alone.
 */
@ThreadSafe
final class Outbox {
  /** The outcome of adding a frame. */
  enum Outcome {
    /** The frame was queued, and the loop will send it. */
    QUEUED,
    /** The frame was queued, and the loop has to be woken. */
    QUEUED_FIRST,
    /** The frame was dropped. */
    DROPPED,
    /** The frame was dropped, and the event loop must report the loss. */
    DROPPED_FIRST
  }

  private final int countMax;
  private final long bytesMax;

  // All fields below are guarded by this.
  private final Deque<Frame> frames = new ArrayDeque<>();
  private long bytes;
  private boolean open = true;
  private boolean awake;
  private boolean dropping;
  private long dropped;

  Outbox(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
  }

  /** Queues {@code frame} unless the queue is full or closed. */
  synchronized Outcome add(Frame frame) {
    int size = FrameBatch.sizeOf(frame);
    boolean fits = frames.size() < countMax && (bytes + size <= bytesMax || frames.isEmpty());
    if (!open || !fits) {
      dropped++;
      boolean first = open && !dropping;
      dropping = true;
      return first ? Outcome.DROPPED_FIRST : Outcome.DROPPED;
    }
    frames.add(frame);
    bytes += size;
    boolean first = !awake;
    awake = true;
    return first ? Outcome.QUEUED_FIRST : Outcome.QUEUED;
  }

  /**
   * Removes and returns the oldest frames, up to {@code batchBytes} in total. The first frame is
   * taken even if it is larger. After a call finds the queue empty, the next {@link #add} wakes the
   * event loop again.
   */
  synchronized List<Frame> take(int batchBytes) {
    List<Frame> taken = new ArrayList<>(Math.min(frames.size(), 16));
    long takenBytes = 0;
    while (!frames.isEmpty()) {
      int size = FrameBatch.sizeOf(frames.getFirst());
      if (takenBytes > 0 && takenBytes + size > batchBytes) {
        break;
      }
      taken.add(frames.removeFirst());
      takenBytes += size;
    }
    bytes -= takenBytes;
    if (frames.isEmpty()) {
      dropping = false;
      awake = !taken.isEmpty();
    }
    return taken;
  }

  /** Whether the queue is empty. */
  synchronized boolean isEmpty() {
    return frames.isEmpty();
  }

  /**
   * Closes the queue and drops its frames. Frames that are added while it is closed are dropped
   * too.
   */
  synchronized void close() {
    open = false;
    dropped += frames.size();
    frames.clear();
    bytes = 0;
  }

  /** Reopens the queue, so that it accepts frames. */
  synchronized void open() {
    open = true;
    awake = false;
    dropping = false;
  }

  /** The number of dropped messages. */
  synchronized long dropped() {
    return dropped;
  }
}
