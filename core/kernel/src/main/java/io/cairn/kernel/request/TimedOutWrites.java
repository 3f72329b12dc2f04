// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the writes that have timed out, if their call listens for late results. Consensus has
 * forgotten such a proposal, but may still commit its entry (C3).
 */
@ThreadSafe
public final class TimedOutWrites {
  /** Most of these writes are never applied, so the oldest are forgotten. */
  private static final long BYTES_MAX = 4 << 20;

  /** The memory of a write and its call, excluding the payload. */
  private static final long WRITE_BYTES = 1024;

  // This object's lock guards these fields. The apply lane reads `bytes` without it.
  private final SequencedMap<Long, PendingCommand<?>> byRequest = new LinkedHashMap<>();
  private volatile long bytes;

  /** Remembers {@code write} if it times out. */
  void track(long requestId, PendingCommand<?> write) {
    var _ =
        write.whenComplete((_, failure) -> {
          if (failure instanceof StoreException refusal
              && refusal.reason() instanceof Reason.TimedOut) {
            add(requestId, write);
          }
        });
  }

  private synchronized void add(long requestId, PendingCommand<?> write) {
    byRequest.put(requestId, write);
    long sum = bytes + bytesOf(write);
    while (sum > BYTES_MAX) {
      sum -= bytesOf(byRequest.pollFirstEntry().getValue());
    }
    bytes = sum;
  }

  /** Removes and returns the write that an entry holds, or null. */
  public @Nullable PendingCommand<?> take(long requestId, Bytes payload) {
    if (bytes == 0) {
      return null;
    }
    synchronized (this) {
      PendingCommand<?> write = byRequest.get(requestId);
      // Request IDs hold only a part of the member's ID.
      if (write == null || !write.payload().equals(payload)) {
        return null;
      }
      byRequest.remove(requestId);
      bytes -= bytesOf(write);
      return write;
    }
  }

  private static long bytesOf(PendingCommand<?> write) {
    return WRITE_BYTES + write.payload().length();
  }
}
