// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * The result of a range request. It is returned in one piece, or in parts if it does not fit into
 * memory.
 */
public sealed interface RangeAnswer permits RangeResult, LongRangeResult {
  /** The response header. */
  ResponseHeader header();

  /** Whether the limit truncated the result. */
  boolean more();

  /**
   * The number of keys in the range at the revision read, before the limit and filters are applied.
   */
  long count();
}
