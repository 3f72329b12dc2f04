// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import java.util.Map;
import java.util.WeakHashMap;

/** Remembers when the rate limit released each call that it has delayed. */
@ThreadSafe
public final class PacedCalls {
  private final TimeSource time;

  // This object's lock guards the map. An entry lives as long as its call.
  private final Map<Caller.Call, Long> releasedNanos = new WeakHashMap<>();

  PacedCalls(TimeSource time) {
    this.time = time;
  }

  synchronized void release(Caller.Call call) {
    releasedNanos.put(call, time.nanos());
  }

  /** Whether the rate limit still held {@code call} within the last {@code nanos}. */
  public synchronized boolean wasHeldWithin(Caller.Call call, long nanos) {
    Long released = releasedNanos.get(call);
    return released != null && time.nanos() - released <= nanos;
  }
}
