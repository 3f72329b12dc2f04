// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.store.KeyRange;

/**
 * Decides when the source should split its watch responses.
 *
 * <p>A whole response has up to 1,000 revisions, and must fit into the heap. But etcd measures a
 * fragment again after each event that it adds, so splitting 50,000 deletions takes it many
 * seconds. Fragments are therefore requested only while large values are likely.
 */
final class Fragments {
  /** A response of this size needs no fragments. */
  static final long WHOLE_BYTES_MAX = 16 << 20;

  private static final int RESPONSE_REVISIONS = 1000;
  private static final int SHORT_BACKLOG = 16;
  private static final int MANY_DELETIONS = 20_000;
  private static final int AVERAGED_REVISIONS = 100;

  private final Side source;

  /** Up to this revision, nothing is known of the sizes. It is -1 before the first decision. */
  private long backlogEnd = -1;

  private long averageBytes;
  private boolean areValuesLarge;

  Fragments(Side source) {
    this.source = source;
  }

  /** Whether to ask for fragments of the revisions after {@code last}. */
  boolean areWantedAfter(long last) throws InterruptedException {
    if (backlogEnd < 0) {
      long newest = source.revision();
      boolean mayBeLarge =
          newest - last > SHORT_BACKLOG && source.status().dbSize() > 2 * WHOLE_BYTES_MAX;
      backlogEnd = mayBeLarge && !hasManyDeletions(last, newest) ? newest : 0;
    }
    return last < backlogEnd || areValuesLarge;
  }

  void received(Revision revision) {
    averageBytes += (revision.valueBytes() - averageBytes) / AVERAGED_REVISIONS;
    // Two thresholds keep the watch from being opened again and again.
    areValuesLarge = averageBytes * RESPONSE_REVISIONS > (areValuesLarge ? 1 : 2) * WHOLE_BYTES_MAX;
  }

  /** Reports that no revision has arrived for a while. Without a backlog, each comes by itself. */
  void idleAt(long last) throws InterruptedException {
    if (areValuesLarge && source.revision() - last <= SHORT_BACKLOG) {
      averageBytes = 0;
      areValuesLarge = false;
    }
  }

  /** Reports a failure, during which a backlog may grow. */
  void interrupted() {
    backlogEnd = -1;
  }

  private boolean hasManyDeletions(long first, long last) throws InterruptedException {
    try {
      return source.count(KeyRange.ALL, first) - source.count(KeyRange.ALL, last) > MANY_DELETIONS;
    } catch (StepFailure _) {
      return false; // Counting a very large store can time out. The watch reports other failures.
    }
  }
}
