// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.records.RecentView;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.RangeUsage.SizedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Estimates the size of a range. The running time does not depend on the number of keys. */
final class UsageReader {
  static final int SAMPLE_KEYS_MAX = 1024;

  /** Sampling stops once the sampled keys exceed this many bytes in total. */
  static final int SAMPLE_BYTES_MAX = 2 << 20;

  static final int WRITES_MAX = 10_000;

  private UsageReader() {}

  /**
   * Measures the range. On a thread that must not block, only the key count is available. On such a
   * thread, this method returns null if the request also asks for a sample or for recent writes.
   */
  static @Nullable RangeUsage read(
      RangeUsage.Request request, StateView view, ReadExecutor.Records records) {
    if (records.isShort() && (request.sampleKeysMax() > 0 || request.writesMax() > 0)) {
      return null;
    }
    KeyRange range = request.range();
    long count = view.keys().count(range, IndexReader.LATEST);
    int sampleKeys = Math.clamp(Math.min(count, request.sampleKeysMax()), 0, SAMPLE_KEYS_MAX);
    return new RangeUsage(
        count,
        sample(view.keys(), range, count, sampleKeys),
        recentWrites(view.state().recent(), range, Math.min(request.writesMax(), WRITES_MAX)));
  }

  /**
   * Divides the keys into groups of equal size (strata), and reads one key from each group. That
   * key is picked pseudo-randomly, because key names often follow a repeating pattern, and every
   * n-th key could be of the same kind.
   */
  private static List<SizedKey> sample(IndexView index, KeyRange range, long count, int strata) {
    List<SizedKey> sample = new ArrayList<>(strata);
    SplittableRandom positions = new SplittableRandom(count);
    long keyBytes = 0;
    for (int stratum = 0; stratum < strata && keyBytes <= SAMPLE_BYTES_MAX; stratum++) {
      IndexCursor row =
          index.at(
              range, positions.nextLong(stratum * count / strata, (stratum + 1) * count / strata));
      Bytes key = row.key();
      sample.add(new SizedKey(key, (long) key.length() + row.valueLength()));
      keyBytes += key.length();
    }
    return sample;
  }

  /**
   * Returns the recently written keys in {@code range}. The keys are slices of the recent log, so
   * nothing is copied or read from the engine.
   */
  private static List<Bytes> recentWrites(RecentView recent, KeyRange range, int writesMax) {
    List<Bytes> keys = new ArrayList<>();
    int examined = 0;
    for (long revision = recent.lastRevision();
        revision >= recent.firstRevision() && examined < writesMax;
        revision--) {
      RecentCursor write = Objects.requireNonNull(recent.from(revision));
      for (; examined < writesMax && write.next() && write.main() == revision; examined++) {
        if (range.contains(write.key())) {
          keys.add(write.key());
        }
      }
    }
    return keys;
  }
}
