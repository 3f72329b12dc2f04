// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.OnLane;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the revisions with the most changes, in bounded memory. It forgets the lowest counts, which
 * spares the deletion of a range, because its keys arrive together.
 */
@OnLane("owner")
final class LargeRevisions {
  private static final int COUNTED_MAX = 8192;
  private static final int KEPT_MAX = 256;

  private final Map<Long, Long> counts = new LinkedHashMap<>();

  void add(long revision) {
    if (counts.size() == COUNTED_MAX) {
      List<Map.Entry<Long, Long>> kept = largest(2);
      counts.clear();
      kept.forEach(each -> counts.put(each.getKey(), each.getValue()));
    }
    counts.merge(revision, 1L, Long::sum);
  }

  void announceTo(Bursts bursts) {
    largest(Bursts.LARGE).forEach(each -> bursts.expect(each.getKey(), each.getValue()));
  }

  private List<Map.Entry<Long, Long>> largest(int countMin) {
    return counts.entrySet().stream()
        .filter(each -> each.getValue() >= countMin)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(KEPT_MAX)
        .map(Map.Entry::copyOf)
        .toList();
  }
}
