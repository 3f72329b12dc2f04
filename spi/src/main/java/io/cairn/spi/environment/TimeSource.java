// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/** A member's monotonic clock and wall clock (X1). */
@ThreadSafe
public interface TimeSource {
  /** Nanoseconds since an arbitrary origin; the value never decreases. */
  long nanos();

  /**
   * The machine's wall clock in milliseconds since 1970. It is for display and for generating IDs,
   * never for decisions.
   */
  long wallMillis();
}
