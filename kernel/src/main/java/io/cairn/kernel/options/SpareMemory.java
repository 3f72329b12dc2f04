// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.options;

import io.cairn.spi.environment.ThreadSafe;

/** Memory outside the heap that a member may borrow while the machine has no other use for it. */
@ThreadSafe
@FunctionalInterface
public interface SpareMemory {
  /** Nothing may be borrowed. */
  SpareMemory NONE = borrowedBytes -> 0;

  /**
   * The most that may be borrowed at the moment, {@code borrowedBytes} included. Called on a lane
   * about once a second while the member borrows memory or has a use for it; may block briefly.
   */
  long limitBytes(long borrowedBytes);
}
