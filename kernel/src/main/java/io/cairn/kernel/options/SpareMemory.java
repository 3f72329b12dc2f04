// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.options;

import io.cairn.spi.environment.ThreadSafe;

/** Memory that a member may borrow while the machine has no other use for it. */
@ThreadSafe
@FunctionalInterface
public interface SpareMemory {
  /** Nothing may be borrowed. */
  SpareMemory NONE = borrowedBytes -> 0;

  /**
   * Returns how much memory the member may currently borrow in total, including the {@code
   * borrowedBytes} that it already holds. This method is called on a lane about once a second while
   * the member has borrowed memory or wants to borrow. It may block briefly.
   */
  long limitBytes(long borrowedBytes);
}
