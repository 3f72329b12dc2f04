// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.KeyRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches the key index for the changes of a range, and keeps the latest results. A search visits
 * every key of the range, and names enough records for many responses.
 */
@ThreadSafe
final class IndexSearches {
  private static final int RECORDS_MAX = 1024;
  private static final int RECORD_BYTES = 32;
  private static final int SEARCH_BYTES = 256;

  /** The next records of a range; {@code isAll} if no other follows among the wanted revisions. */
  record Found(List<RevisionKey> records, boolean isAll) {}

  private record Search(RevisionKey from, long to, Found found) {
    @Nullable Found within(RevisionKey unread, long last) {
      if (RevisionKey.ORDER.compare(unread, from) < 0) {
        return null;
      }
      List<RevisionKey> all = found.records();
      List<RevisionKey> rest =
          all.stream()
              .filter(each -> RevisionKey.ORDER.compare(each, unread) >= 0 && each.main() <= last)
              .toList();
      boolean isAll = found.isAll() ? last <= to : last < all.getLast().main();
      return isAll || !rest.isEmpty() ? new Found(rest, isAll) : null;
    }
  }

  private final long bytesMax;

  // The catch-up lane searches, and so does the apply lane after a large change. Neither holds the
  // lock during a search.
  @GuardedBy("this")
  private final LinkedHashMap<KeyRange, Search> latest = new LinkedHashMap<>();

  @GuardedBy("this")
  private long bytes;

  IndexSearches(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Returns null if a search would take more than {@code stepsMax} steps. The index must not have
   * been compacted beyond the revision of {@code from}.
   */
  @Nullable Found find(IndexView index, KeyRange range, RevisionKey from, long to, long stepsMax) {
    Search known;
    synchronized (this) {
      known = latest.get(range);
    }
    Found found = known == null ? null : known.within(from, to);
    if (found != null) {
      return found;
    }
    if (index.count(range, IndexReader.LATEST) > stepsMax) {
      return null;
    }
    int limit = Scale.count(RECORDS_MAX);
    List<RevisionKey> records = index.changes(range, from, to, limit, stepsMax);
    if (records == null) {
      return null;
    }
    found = new Found(records, records.size() < limit);
    keep(range, new Search(from, to, found));
    return found;
  }

  private synchronized void keep(KeyRange range, Search search) {
    Search replaced = latest.putLast(range, search);
    bytes += weight(range, search) - (replaced == null ? 0 : weight(range, replaced));
    while (bytes > bytesMax) {
      Map.Entry<KeyRange, Search> oldest = latest.pollFirstEntry();
      bytes -= weight(oldest.getKey(), oldest.getValue());
    }
  }

  private static long weight(KeyRange range, Search search) {
    return SEARCH_BYTES
        + (long) RECORD_BYTES * search.found().records().size()
        + range.key().length()
        + range.end().length();
  }
}
