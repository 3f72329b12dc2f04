// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyValueFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a transaction's comparisons against the newest state of the key index. A value
 * comparison has to read the stored records. All other comparisons need only the index.
 */
@OnLane("owner")
public final class Compares {
  /**
   * The maximum number of records fetched in one batch. Fetching must be fast, because it delays
   * the applying of entries, and batches are much faster than single lookups. The limit is low
   * because each record may be very large.
   */
  static final int READ_AT_ONCE = 16;

  /** Fetches the records for revisions that were found in the key index. */
  @FunctionalInterface
  public interface Records {
    /**
     * Fetches the records for the first {@code count} revisions in {@code mains} and {@code subs}.
     */
    void fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into);
  }

  private final IndexReader index;
  private final Records records;

  /** Creates an instance that evaluates comparisons against the newest state of {@code index}. */
  public Compares(IndexReader index, Records records) {
    this.index = index;
    this.records = records;
  }

  /** Whether all comparisons are true. Returns true for an empty list. */
  public boolean hold(List<Compare> compares) {
    for (Compare compare : compares) {
      if (!holds(compare)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Compare compare) {
    if (compare.range().isSingle() && isInRecordOfKey(compare.target())) {
      // Fast path: most comparisons concern a single key and need no cursor.
      KeyRecord key = index.get(compare.range().key(), IndexReader.LATEST);
      return key == null
          ? holdsForMissingKey(compare)
          : holdsForNumber(compare, key.createRevision(), key.modRevision(), key.version(), 0);
    }
    IndexCursor keys = index.scan(compare.range(), IndexReader.LATEST);
    if (!keys.next()) {
      return holdsForMissingKey(compare);
    }
    if (compare.target() == Compare.Target.VALUE) {
      return holdsForValues(compare, keys);
    }
    do {
      if (!holdsForNumber(
          compare, keys.createRevision(), keys.modRevision(), keys.version(), keys.lease())) {
        return false;
      }
    } while (keys.next());
    return true;
  }

  /**
   * Evaluates a comparison for a missing key. A comparison of the value fails; the key's revisions,
   * version and lease count as 0.
   */
  private static boolean holdsForMissingKey(Compare compare) {
    return switch (compare.target()) {
      case VALUE -> false;
      case VERSION, CREATE, MOD, LEASE ->
          holds(compare.result(), Long.compare(0, compare.number()));
      case UNKNOWN -> holds(compare.result(), 0);
    };
  }

  /** Whether a value comparison is true for the cursor's current key and all remaining keys. */
  private boolean holdsForValues(Compare compare, IndexCursor keys) {
    long[] mains = new long[READ_AT_ONCE];
    int[] subs = new int[READ_AT_ONCE];
    @Nullable Bytes[] found = new Bytes[READ_AT_ONCE];
    // Read the first value separately, because it often decides the result.
    int atOnce = 1;
    boolean more = true;
    while (more) {
      int count = 0;
      while (more && count < atOnce) {
        mains[count] = keys.modRevision();
        subs[count] = keys.sub();
        count++;
        more = keys.next();
      }
      records.fetch(mains, subs, count, found);
      for (int i = 0; i < count; i++) {
        Bytes value = KeyValueFormat.decode(Objects.requireNonNull(found[i])).value();
        if (!holds(compare.result(), value.compareTo(compare.bytes()))) {
          return false;
        }
      }
      atOnce = Math.min(Scale.count(READ_AT_ONCE), 2 * atOnce);
    }
    return true;
  }

  private static boolean isInRecordOfKey(Compare.Target target) {
    return switch (target) {
      case VERSION, CREATE, MOD -> true;
      case VALUE, LEASE, UNKNOWN -> false;
    };
  }

  private static boolean holdsForNumber(
      Compare compare, long create, long mod, long version, long lease) {
    int relation =
        switch (compare.target()) {
          case VERSION -> Long.compare(version, compare.number());
          case CREATE -> Long.compare(create, compare.number());
          case MOD -> Long.compare(mod, compare.number());
          case LEASE -> Long.compare(lease, compare.number());
          case VALUE, UNKNOWN -> 0;
        };
    return holds(compare.result(), relation);
  }

  private static boolean holds(Compare.Result result, int relation) {
    return switch (result) {
      case EQUAL -> relation == 0;
      case GREATER -> relation > 0;
      case LESS -> relation < 0;
      case NOT_EQUAL -> relation != 0;
      case UNKNOWN -> true;
    };
  }
}
