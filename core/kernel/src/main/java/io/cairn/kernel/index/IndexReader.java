// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the index in one state: a published one ({@link IndexView}) or the state of the batch being
 * written ({@link IndexWriter}).
 *
 * <p>Every method takes the revision to read at; {@link #LATEST} reads the newest state without
 * knowing its number. Reading below the compact revision gives wrong results, so the caller must
 * check the revision first. Reading at or above the compact revision gives correct results, however
 * far a compaction has progressed.
 */
public sealed interface IndexReader permits IndexView, IndexWriter {

  /** The largest possible revision. A read at this revision sees the newest state. */
  long LATEST = Long.MAX_VALUE;

  /**
   * The record of {@code key} that was current at {@code revision}; null if the key did not exist
   * then.
   */
  @Nullable KeyRecord get(Bytes key, long revision);

  /** A cursor over the keys of {@code range} that existed at {@code revision}. */
  IndexCursor scan(KeyRange range, long revision);

  /**
   * Counts the keys in {@code range} that existed at {@code revision}. At the newest revision this
   * takes O(log n) time. At older revisions the time is proportional to the number of keys in the
   * range.
   */
  long count(KeyRange range, long revision);

  /**
   * A cursor over the keys that are attached to a lease in the newest state. It supports only
   * {@link IndexCursor#key}.
   */
  IndexCursor leasedKeys(long lease);

  /**
   * Whether {@code test} holds for every key of a lease. Keys are tested in order until the first
   * failure.
   */
  default boolean allLeasedMatch(long lease, Predicate<Bytes> test) {
    IndexCursor keys = leasedKeys(lease);
    while (keys.next()) {
      if (!test.test(keys.key())) {
        return false;
      }
    }
    return true;
  }
}
