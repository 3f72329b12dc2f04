// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class HistoryPagesTest {
  /** Numbers begin just below the limits of the fields that hold them. */
  private static final long[] FIRST_REVISIONS = {1, (1L << 31) - 900, (1L << 32) - 900, 1L << 61};

  private static final long[] FIRST_VERSIONS = {
    1, (1 << 22) - 20, (1L << 31) - 20, (1L << 32) - 20
  };
  private static final int[] SUBS = {0, 0, 0, 0, 1, 255, 256, Integer.MAX_VALUE};

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void chainsOfRecordsOfAllSizesReadAsTheyWereWritten(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (long firstRevision : FIRST_REVISIONS) {
      for (long firstVersion : FIRST_VERSIONS) {
        check(history(random, firstRevision, firstVersion));
      }
    }
  }

  /** The records of a key, the oldest first; deletions have version 0. */
  private static List<KeyRecord> history(SplittableRandom random, long create, long version) {
    List<KeyRecord> records = new ArrayList<>();
    long main = create;
    for (int i = 0; i < 1000; i++) {
      main += 1 + random.nextInt(3);
      int sub = i % 200 < 100 ? 0 : SUBS[random.nextInt(SUBS.length)];
      if (version > 1 && random.nextInt(150) == 0) {
        records.add(new KeyRecord(0, main, sub, 0));
        version = 1;
      } else {
        create = version == 1 ? main : create;
        records.add(new KeyRecord(create, main, sub, version++));
      }
    }
    return records;
  }

  private static void check(List<KeyRecord> records) {
    try (PageSlab slab = new PageSlab()) {
      HistoryPages pages = new HistoryPages(slab, slab::free);
      List<Integer> ids = new ArrayList<>();
      int chain = 0;
      for (KeyRecord each : records) {
        chain =
            pages.push(
                each.createRevision(),
                each.modRevision(),
                each.version(),
                each.sub(),
                sizeOf(each),
                chain);
        assertThat(HistoryPages.isLongerThan(slab, chain, ids.size())).isTrue();
        ids.add(chain);
        assertThat(HistoryPages.isLongerThan(slab, chain, ids.size())).isFalse();
      }

      for (int i = 0; i < ids.size(); i++) {
        long main = records.get(i).modRevision();
        assertThat(HistoryPages.size(slab, ids.get(i))).isEqualTo(sizeOf(records.get(i)));
        assertThat(HistoryPages.record(slab, ids.get(i))).isEqualTo(records.get(i));
        assertThat(HistoryPages.seek(slab, chain, main)).isEqualTo(ids.get(i));
        assertThat(HistoryPages.seek(slab, chain, main - 1)).isEqualTo(i == 0 ? 0 : ids.get(i - 1));
      }

      ids.forEach(pages::release);
      pages.seal();
      assertThat(slab.pagesUsed()).isZero();
    }
  }

  private static long sizeOf(KeyRecord record) {
    return RecordSize.of(Integer.MAX_VALUE >>> (record.modRevision() % 32), -1);
  }
}
