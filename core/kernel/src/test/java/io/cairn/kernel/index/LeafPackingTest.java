// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of an index follows its keys. They are loaded in order, which fills every leaf. */
@Tag("slow")
final class LeafPackingTest {
  private static final int KEYS = 40_000;

  @AutoClose private final KeyIndex index = new KeyIndex();
  private final IndexWriter writer = index.writer();
  private final Random random = new Random(1);
  private final List<Bytes> keys = new ArrayList<>();
  private long revision = 100_000;

  @ParameterizedTest
  @CsvSource({"0, 5, 0", "60, 5, 0", "60, 5, 7", "60, 55, 7", "60, 98, 0", "600, 30, 0"})
  void compactionLeavesWhatTheRemainingKeysNeed(int padding, int deletedPercent, long lease) {
    long full = fill(padding, lease);

    keys.subList(0, KEYS / 100 * deletedPercent).forEach(this::delete);
    compact();

    long needed = full * (100 - deletedPercent) / 100;
    assertThat(index.publishedBytes())
        .isLessThan(full)
        .isLessThan(needed * 11 / 10 + 3 * Page.SIZE);
    assertThat(keys.subList(KEYS / 100 * deletedPercent, KEYS))
        .allMatch(key -> writer.get(key, revision) != null);
  }

  @ParameterizedTest
  @CsvSource({"delete, 0", "update, 0", "insert, 0", "insert, 7"})
  void scatteredChangesDoNotDoubleAnIndexNearItsLimit(String change, long lease) {
    long full = fill(60, lease);
    index.admitsUpTo(full * 4 / 3);

    for (Bytes key : keys.subList(0, KEYS / 20)) {
      if (change.equals("delete")) {
        delete(key);
      } else {
        writer.put(change.equals("insert") ? key.successor() : key, ++revision, 0, 1, lease);
        writer.publish(revision);
      }
      assertThat(index.publishedBytes()).isLessThan(full * 4 / 3);
    }

    IndexAudit.check(index);
  }

  @Test
  void indexThatIsLoadedAgainIsNoLargerNearItsLimit() {
    long full = fill(60, 0);

    try (KeyIndex loaded = new KeyIndex(full)) {
      IndexLoader loader = loaded.loader(1);
      try (IndexLoader.Partition all = loader.partition(0)) {
        for (Bytes key : keys) {
          revision++;
          all.add(new KeyValue(key, revision, revision, 1, Bytes.utf8("v"), 0), revision, 1, false);
        }
      }
      loader.finish(revision);

      IndexAudit.check(loaded);
      assertThat(loaded.publishedBytes()).isLessThan(full * 102 / 100);
    }
  }

  private long fill(int padding, long lease) {
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8("k/" + (1_000_000 + i) + "x".repeat(padding)));
      writer.put(keys.getLast(), ++revision, 1, 1, lease);
    }
    writer.publish(revision);
    Collections.shuffle(keys, random);
    return index.publishedBytes();
  }

  private void delete(Bytes key) {
    writer.tombstone(key, ++revision, 0);
    writer.publish(revision);
  }

  private void compact() {
    IndexCompaction compaction = writer.compaction(revision);
    while (compaction.step(1000, (_, _, _) -> {})) {
      writer.publish(revision);
    }
    writer.publish(revision);
    IndexAudit.check(index);
  }
}
