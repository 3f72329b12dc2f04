// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.options;

import io.cairn.spi.environment.ThreadSafe;
import org.jspecify.annotations.Nullable;

/** Memory that a member may borrow while the machine has no other use for it. */
@ThreadSafe
@FunctionalInterface
public interface SpareMemory {
  /** Nothing may be borrowed. */
  SpareMemory NONE = borrowedBytes -> 0;

  /**
   * Returns how much memory the member may currently borrow in total, including the {@code
   * borrowedBytes} that it already holds. This method is called on a lane up to once a second while
   * the member has borrowed memory or wants to borrow. It may block briefly.
   */
  long limitBytes(long borrowedBytes);

  /** Returns a new array for memory within that limit, or null if the heap cannot spare it. */
  default byte @Nullable [] tryAllocate(int bytes) {
    return null;
  }
}
