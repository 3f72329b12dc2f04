// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** An index that is emptied stays within the memory that its default limit leaves free. */
@Tag("slow")
final class LargeDeletionTest {
  private static final double PEAK_FACTOR = 12.0 / 5;

  private static final int KEYS = 100_000;
  private static final Bytes VALUE = Bytes.utf8("v");

  /** The keys are written in ascending order, which fills the leaves completely. */
  record Store(int padding, int putsPerRevision, int versions, int leases) {}

  private static final List<Store> ALL =
      List.of(
          new Store(0, 1, 1, 0),
          new Store(0, 128, 1, 0),
          new Store(0, 1000, 1, 0),
          new Store(0, 1000, 3, 0),
          new Store(10, 1, 1, 0),
          new Store(20, 1000, 1, 0),
          new Store(30, 128, 1, 0),
          new Store(60, 1000, 1, 0),
          new Store(0, 1000, 1, 1),
          new Store(0, 1000, 1, 3));

  static final List<Store> STORES =
      Boolean.getBoolean("cairn.exhaustive") ? ALL : List.of(ALL.getFirst(), ALL.getLast());

  private record Change(KeyValue kv, int sub) {}

  @AutoClose private final KeyIndex index = new KeyIndex();
  private final IndexWriter writer = index.writer();
  private final List<Change> changes = new ArrayList<>();
  private long revision = 1000;
  private long fullBytes;
  private long chargedBytes;
  private long peakBytes;

  @ParameterizedTest
  @FieldSource("STORES")
  void deletionOfARangeOrOfLeasesFits(Store store) {
    List<Bytes> keys = fill(store);

    if (store.leases() == 0) {
      delete(keys);
    }
    for (int lease = 1; lease <= store.leases(); lease++) {
      delete(writer.takeLeased(lease, KEYS, Long.MAX_VALUE));
    }

    checkPeakAndRestart(fullBytes);
  }

  @ParameterizedTest
  @FieldSource("STORES")
  @Tag("soak")
  void deletionsOfSingleKeysFit(Store store) {
    List<Bytes> keys = new ArrayList<>(fill(store));
    Collections.shuffle(keys, new Random(1));

    keys.forEach(key -> delete(List.of(key)));

    checkPeakAndRestart(fullBytes);
  }

  @ParameterizedTest
  @FieldSource("STORES")
  @Tag("soak")
  void deletionOfARangeAfterSingleKeysFits(Store store) {
    List<Bytes> keys = fill(store);
    Random random = new Random(1);
    List<Bytes> rest = new ArrayList<>();

    for (Bytes key : keys) {
      if (random.nextInt(50) == 0) {
        delete(List.of(key));
      } else {
        rest.add(key);
      }
    }
    delete(rest);

    checkPeakAndRestart(chargedBytes);
  }

  /** The limit does not count the gaps that scattered insertions leave. */
  @ParameterizedTest
  @FieldSource("STORES")
  @Tag("soak")
  void deletionOfAnIndexWithGapsFits(Store store) {
    List<Bytes> keys = new ArrayList<>(fill(store));
    for (int i = 0; i < KEYS; i += 50) {
      keys.add(Bytes.utf8(keys.get(i).toUtf8() + "+"));
      writer.put(keys.getLast(), ++revision, 0, VALUE.length(), 0);
      writer.publish(revision);
    }
    long charged = index.chargedBytes();
    Collections.sort(keys);

    delete(keys);

    assertThat((double) peakBytes / charged).isLessThan(PEAK_FACTOR);
  }

  private List<Bytes> fill(Store store) {
    List<Bytes> keys =
        IntStream.range(0, KEYS)
            .mapToObj(i -> Bytes.utf8("k/" + (1_000_000 + i) + "x".repeat(store.padding())))
            .toList();
    for (int version = 1; version <= store.versions(); version++) {
      changes.clear();
      for (int i = 0; i < KEYS; i++) {
        int sub = i % store.putsPerRevision();
        revision += sub == 0 ? 1 : 0;
        long lease = store.leases() == 0 ? 0 : 1 + i % store.leases();
        Bytes key = keys.get(i);
        long create = writer.put(key, revision, sub, VALUE.length(), lease).createRevision();
        changes.add(new Change(new KeyValue(key, create, revision, version, VALUE, lease), sub));
      }
    }
    assertThat(writer.compaction(revision).step(Integer.MAX_VALUE, (_, _, _) -> {})).isFalse();
    writer.publish(revision);
    writer.publish(revision);
    fullBytes = index.publishedBytes();
    chargedBytes = index.chargedBytes();
    index.admitsUpTo(chargedBytes);
    return keys;
  }

  private void delete(List<Bytes> keys) {
    revision++;
    for (int sub = 0; sub < keys.size(); sub++) {
      writer.tombstone(keys.get(sub), revision, sub);
      changes.add(new Change(new KeyValue(keys.get(sub), 0, revision, 0, Bytes.EMPTY, 0), sub));
      peakBytes = Math.max(peakBytes, index.usedBytes());
    }
    writer.publish(revision);
  }

  private void checkPeakAndRestart(long sizeBefore) {
    checkHistory(index);
    assertThat((double) peakBytes / sizeBefore).as("peak").isLessThan(PEAK_FACTOR);
    try (KeyIndex loaded = new KeyIndex(fullBytes)) {
      IndexLoader loader = loaded.loader(1);
      try (IndexLoader.Partition all = loader.partition(0)) {
        for (Change change : changes) {
          all.add(change.kv(), change.kv().modRevision(), change.sub(), change.kv().version() == 0);
        }
      }
      loader.finish(revision);
      checkHistory(loaded);
      assertThat((double) loaded.usedBytes() / fullBytes).as("loaded").isLessThan(PEAK_FACTOR);
    }
  }

  private void checkHistory(KeyIndex emptied) {
    IndexAudit.check(emptied);
    assertThat(emptied.published().alive()).isZero();
    List<Change> puts = changes.subList(0, KEYS);
    IndexCursor at = emptied.writer().scan(KeyRange.ALL, puts.getLast().kv().modRevision());
    for (Change put : puts) {
      KeyValue kv = put.kv();
      assertThat(at.next()).isTrue();
      assertThat(new KeyRecord(at.createRevision(), at.modRevision(), at.sub(), at.version()))
          .isEqualTo(new KeyRecord(kv.createRevision(), kv.modRevision(), put.sub(), kv.version()));
    }
  }
}
