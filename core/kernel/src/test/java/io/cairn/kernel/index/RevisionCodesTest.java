// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An index whose revisions have been raised. */
final class RevisionCodesTest {
  private static final long RAISE = 3_000_000_000_000L;

  @AutoClose private final KeyIndex index = new KeyIndex();

  @ParameterizedTest
  @ValueSource(longs = {1_000_000_000, RAISE, 1_800_000_000_000_000L})
  void raisesTakeNoMemory(long distance) {
    assertThat(bytesAfterUpdates(distance)).isEqualTo(bytesAfterUpdates(0));
  }

  private static long bytesAfterUpdates(long distance) {
    try (KeyIndex index = new KeyIndex()) {
      IndexWriter writer = index.writer();
      long revision = 1;
      for (int step : new int[] {1, 7, 11, 13}) {
        for (int i = 0; i < 20_000; i += step) {
          var _ = writer.put(key(i), ++revision, 0);
        }
        revision += distance;
        var _ = writer.publish(revision);
      }
      return index.publishedBytes();
    }
  }

  @Test
  void compactionAtASkippedRevisionDropsTheLastTombstone() {
    var _ = index.writer().put(key(1), 2, 0);
    var _ = index.writer().tombstone(key(1), 3, 0);
    var _ = index.writer().put(key(2), RAISE, 0);
    List<Long> dropped = new ArrayList<>();

    IndexCompaction compaction = index.writer().compaction(RAISE / 2);

    assertThat(compaction.step(1000, (main, _, _) -> dropped.add(main))).isFalse();
    assertThat(dropped).containsExactly(2L, 3L);
  }

  /** The keys were created during five earlier raises, whose records have been compacted. */
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void loadAndImageKeepCreateRevisionsThatNoRecordHas(long seed) throws IOException {
    Random random = new Random(seed);
    TreeMap<Long, KeyValue> records = new TreeMap<>();
    for (int i = 0; i < 3000; i++) {
      long main = (i < 1000 ? 5 : 6) * RAISE + i;
      long create = i % 3 == 0 ? main : random.nextInt(5) * RAISE + random.nextInt(1, 50_000);
      records.put(main, new KeyValue(key(i), create, main, 2, Bytes.EMPTY, 0));
    }
    long revision = records.lastKey();

    load(records, random.nextInt(1, 4));

    assertHolds(index, records);
    assertThat(index.coder().codeOfMain(revision + 1)).isLessThan(1 << 24);
    try (KeyIndex copy = new KeyIndex();
        IndexView view = index.view()) {
      ByteBuffer image = ByteBuffer.allocate(1 << 20);
      assertThat(new LeafEncoder(index).encode(view, image)).isFalse();
      image.flip();
      LeafDecoder.decode(copy, revision, () -> image.hasRemaining() ? image : null);
      for (KeyValue kv : records.values()) {
        assertThat(copy.writer().tombstone(kv.key(), revision + 1, 0)).isEqualTo(recordOf(kv));
      }
      var _ = copy.writer().publish(revision + 1);

      assertHolds(copy, records);
      IndexAudit.check(copy);
    }
  }

  /** Fills the partitions backwards. A single one is filled as from a stream. */
  private void load(NavigableMap<Long, KeyValue> records, int partitions) {
    long revision = records.lastKey();
    IndexLoader loader = index.loader(partitions);
    var stored =
        new IndexLoader.Revisions() {
          @Override
          public long firstFrom(long from) {
            return requireNonNullElse(records.ceilingKey(from), revision);
          }

          @Override
          public long lastBefore(long end) {
            return requireNonNullElse(records.lowerKey(end), 0L);
          }
        };
    long[] bounds =
        partitions == 1
            ? new long[] {0, revision + 1}
            : loader.divide(records.firstKey(), revision, stored);
    for (int i = partitions - 1; i >= 0; i--) {
      try (IndexLoader.Partition partition = loader.partition(i)) {
        var part = records.subMap(bounds[i], bounds[i + 1]);
        assertThat(part).hasSizeLessThanOrEqualTo(records.size() / partitions + 1);
        part.forEach((main, kv) -> partition.add(kv, main, 0, false));
      }
    }
    var _ = loader.finish(revision);
  }

  private static void assertHolds(KeyIndex index, NavigableMap<Long, KeyValue> records) {
    try (IndexView view = index.view()) {
      IndexCursor rows = view.scan(KeyRange.ALL, records.lastKey());
      for (KeyValue kv : records.values()) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.createRevision()).isEqualTo(kv.createRevision());
        assertThat(view.get(kv.key(), kv.modRevision())).isEqualTo(recordOf(kv));
        assertThat(view.get(kv.key(), kv.modRevision() - 1)).isNull();
      }
    }
  }

  private static KeyRecord recordOf(KeyValue kv) {
    return new KeyRecord(kv.createRevision(), kv.modRevision(), 0, kv.version());
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key-" + (100_000 + number));
  }
}
