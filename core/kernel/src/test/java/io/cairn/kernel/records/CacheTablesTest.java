// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class CacheTablesTest {
  private static final int PER_SEGMENT = 1000;

  private final @Nullable CacheSegment[] segments = new CacheSegment[1500];
  @AutoClose private final CacheTables tables = new CacheTables(this::segmentOf);
  private int records;
  private int visits;
  private int visitsMax;

  @Test
  void noChangeVisitsMoreThanAFewTablesWhileTheCacheGrowsTurnsOverAndShrinks() {
    int kept = 500;
    long emptyBytes = tables.bytes();

    for (int number = 0; number < segments.length + kept; number++) {
      if (number < segments.length) {
        add(number);
      }
      if (number >= kept) {
        segments[number - kept] = null;
        records -= PER_SEGMENT;
        measure(() -> tables.shrink(records));
      }
    }

    assertThat(visitsMax).isBetween(1, 150_000);
    assertThat(tables.bytes()).isEqualTo(emptyBytes);
  }

  @Test
  void noStaleEntryLastsUntilItsNumberIsUsedAgain() {
    IntStream.range(0, 50).forEach(this::add);
    IntStream.range(0, 50).forEach(number -> segments[number] = null);

    IntStream.rangeClosed(50, CacheSlots.SEGMENT_MASK).forEach(tables::purgeBefore);

    assertThat(IntStream.range(0, 1000))
        .allMatch(sub -> tables.tableOf(CacheSlots.hash(0, sub)).used() == 0);
  }

  private void add(int number) {
    var segment =
        new CacheSegment(number, 0, new byte[PER_SEGMENT * CacheSegment.sizeOf(Bytes.EMPTY)]);
    segments[number] = segment;
    for (int sub = 0; sub < PER_SEGMENT; sub++) {
      int at = segment.append(number, sub, Bytes.EMPTY);
      measure(() -> tables.enter(segment, at, ++records));
    }
  }

  private void measure(Runnable change) {
    visits = 0;
    change.run();
    visitsMax = Math.max(visitsMax, visits);
  }

  private @Nullable CacheSegment segmentOf(long entry) {
    visits++;
    return entry == 0 ? null : segments[CacheSlots.segment(entry)];
  }
}
