// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

/**
 * A position in the history of a cluster.
 *
 * @param index the last applied entry
 * @param revision the store's revision after that entry
 */
public record Point(long index, long revision) {
  /** Whether this point is at or before {@code limit} in both index and revision. */
  public boolean isWithin(Point limit) {
    return index <= limit.index && revision <= limit.revision;
  }
}
