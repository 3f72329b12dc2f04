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
   * Returns the current limit on borrowed memory, including {@code borrowedBytes}. It is called on
   * a lane about once a second while the member borrows memory or could use some, and may block
   * briefly.
   */
  long limitBytes(long borrowedBytes);
}
