// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

/**
 * The term and its leader, as this member knows them.
 *
 * @param term this member's term
 * @param leader the leader's id in that term, 0 while none is known
 * @param self whether this member leads
 */
public record Leadership(long term, long leader, boolean self) {
  /** The value before any term or leader is known. */
  public static final Leadership NONE = new Leadership(0, 0, false);
}
