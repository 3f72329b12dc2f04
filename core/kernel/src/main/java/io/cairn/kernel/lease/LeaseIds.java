// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates lease IDs for clients that do not choose one, as etcd does. An ID consists of 16 bits
 * from the member ID, followed by a 48-bit counter. The counter's initial value is the wall time in
 * milliseconds multiplied by 256. IDs are therefore unique across members and restarts, unless a
 * member generates more than 256 IDs per millisecond.
 */
@ThreadSafe
final class LeaseIds {
  private static final long LOW_48_BITS = (1L << 48) - 1;

  private final long memberBits;
  // Shared by all threads; the only requirement is that values do not repeat.
  private final AtomicLong counter;

  LeaseIds(long memberId, TimeSource time) {
    this.memberBits = memberId << 48;
    this.counter = new AtomicLong(time.wallMillis() << 8);
  }

  /** Returns the next lease ID, which is always positive. */
  long next() {
    long id = (memberBits | (counter.incrementAndGet() & LOW_48_BITS)) & Long.MAX_VALUE;
    return id == 0 ? next() : id;
  }
}
