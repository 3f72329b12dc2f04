// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

/**
 * The position of a state machine in the log.
 *
 * @param index the index of the last entry that the state machine has applied; 0 for none
 * @param term that entry's term
 * @param configuration the members as of that entry
 */
public record AppliedPoint(long index, long term, Configuration configuration) {
  /** The state before the first entry. */
  public static final AppliedPoint ZERO = new AppliedPoint(0, 0, Configuration.EMPTY);
}
