// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the writes whose outcome is unknown, if their call listens for late results. Consensus
 * may deliver an entry without its proposal, and report a timeout before or after that (C3).
 */
@ThreadSafe
public final class UnsettledWrites {
  /** Most writes that have timed out are never applied, so the oldest are forgotten. */
  private static final long TIMED_OUT_BYTES_MAX = 4 << 20;

  /** The memory of a write and its call, excluding the payload. */
  private static final long WRITE_BYTES = 1024;

  // This object's lock guards these fields. The apply lane reads `isEmpty` without it.
  // Consensus bounds the writes in flight, because it drops proposals beyond its limit.
  private final Map<Long, PendingCommand<?>> inFlight = new HashMap<>();
  private final SequencedMap<Long, PendingCommand<?>> timedOut = new LinkedHashMap<>();
  private long timedOutBytes;
  private volatile boolean isEmpty = true;

  /** Remembers {@code write}, which has not been proposed yet. */
  synchronized void track(long requestId, PendingCommand<?> write) {
    inFlight.put(requestId, write);
    isEmpty = false;
    var _ = write.whenComplete((_, failure) -> settle(requestId, failure));
  }

  private synchronized void settle(long requestId, @Nullable Throwable failure) {
    PendingCommand<?> write = remove(requestId);
    if (write != null
        && failure instanceof StoreException refusal
        && refusal.reason() instanceof Reason.TimedOut) {
      timedOut.put(requestId, write);
      timedOutBytes += bytesOf(write);
      while (timedOutBytes > TIMED_OUT_BYTES_MAX) {
        var _ = remove(timedOut.firstEntry().getKey());
      }
    }
    isEmpty = inFlight.isEmpty() && timedOut.isEmpty();
  }

  /** Removes and returns the write that an entry holds, or null. */
  public @Nullable PendingCommand<?> take(long requestId, Bytes payload) {
    if (isEmpty) {
      return null;
    }
    synchronized (this) {
      PendingCommand<?> write = inFlight.getOrDefault(requestId, timedOut.get(requestId));
      // Request IDs hold only a part of the member's ID.
      if (write == null || !write.payload().equals(payload)) {
        return null;
      }
      settle(requestId, null);
      return write;
    }
  }

  private @Nullable PendingCommand<?> remove(long requestId) {
    PendingCommand<?> write = timedOut.remove(requestId);
    if (write == null) {
      write = inFlight.remove(requestId);
    } else {
      timedOutBytes -= bytesOf(write);
    }
    return write;
  }

  private static long bytesOf(PendingCommand<?> write) {
    return WRITE_BYTES + write.payload().length();
  }
}
