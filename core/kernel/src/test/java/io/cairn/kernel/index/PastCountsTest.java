// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** 5,000 keys exist at revision 2. Revision 3 deletes a third of them, and adds others. */
final class PastCountsTest {
  private static final int KEYS = 5000;
  private static final Bytes END = Bytes.utf8("l");

  @AutoClose private final KeyIndex index = new KeyIndex();
  private final IndexWriter writer = index.writer();
  private final PastCounts counts = new PastCounts(this::scan);
  private long visited;

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      writer.put(key(i), 2, i);
    }
    for (int i = 0; i < KEYS; i += 3) {
      writer.tombstone(key(i), 3, i);
      writer.put(key(i / 3).successor(), 3, i + 1);
    }
    writer.publish(4);
  }

  @Test
  void twoListsVisitEachKeyTwiceEach() {
    for (int at = 0; at < KEYS + 1000; at += 100) {
      for (int start : List.of(at, at - 1000)) {
        if (start >= 0 && start < KEYS) {
          assertThat(counts.count(writer, new KeyRange(key(start), END), 2))
              .isEqualTo(KEYS - start);
        }
      }
    }

    assertThat(visited).isLessThanOrEqualTo(4 * KEYS + 500);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void anyOrderOfRangesAndRevisionsIsCountedRight(long seed) {
    Random random = new Random(seed);
    List<Bytes> ends =
        List.of(END, KeyRange.ALL.end(), Bytes.EMPTY, key(3000), Bytes.utf8("l".repeat(5000)));
    try (IndexView view = index.view()) {
      for (int i = 0; i < 1000; i++) {
        Bytes start = i % 10 < 2 ? Bytes.of(new byte[i % 10]) : key(random.nextInt(KEYS));
        KeyRange range = new KeyRange(start, ends.get(random.nextInt(ends.size())));
        long revision = 2L + random.nextInt(2);

        assertThat(view.count(range, revision)).isEqualTo(writer.count(range, revision));
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (10_000 + number));
  }

  private long scan(IndexReader reader, KeyRange range, long revision) {
    long keys = PastCounts.scan(reader, range, revision);
    visited += keys;
    return keys;
  }
}
