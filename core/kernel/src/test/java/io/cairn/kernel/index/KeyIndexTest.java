// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class KeyIndexTest {

  /** An index and its model, which get the same changes. */
  private static final class World {
    /**
     * Lease IDs of all widths, including adjacent IDs and the highest ID, which has no successor.
     */
    private static final long[] LEASES = {1, 2, 0xffff, 0x0a0b0c0d0e0f1011L, -2, -1};

    final KeyIndex index = new KeyIndex();
    final IndexModel model = new IndexModel();
    final Random random;
    final RandomKeys keys;
    final List<Long> written = new ArrayList<>();
    long revision;
    long compactRevision;

    World(long seed) {
      random = new Random(seed);
      keys = new RandomKeys(random, seed % 3 == 0 ? 20_000 : 1_100);
      index.admitsUpTo(seed % 2 == 0 ? 0 : Long.MAX_VALUE);
    }

    /** Writes one revision with one or a few changes. */
    void change() {
      revision += random.nextInt(150) == 0 ? random.nextLong(1, 1L << 45) : 1;
      written.add(revision);
      int subs = random.nextInt(10) == 0 ? 1 + random.nextInt(300) : 1;
      for (int sub = 0; sub < subs; sub++) {
        Bytes key = keys.key();
        if (random.nextInt(4) == 0) {
          assertThat(index.writer().tombstone(key, revision, sub))
              .isEqualTo(model.tombstone(key, revision, sub));
        } else {
          long lease = random.nextBoolean() ? 0 : LEASES[random.nextInt(LEASES.length)];
          assertThat(
                  index
                      .writer()
                      .put(key, revision, sub, IndexModel.value(revision, sub).length(), lease))
              .isEqualTo(model.put(key, revision, sub, lease));
        }
      }
      if (random.nextInt(100) == 0) {
        deleteMost(keys.range());
      }
      if (random.nextInt(30) == 0) {
        end(LEASES[random.nextInt(LEASES.length)]);
      }
    }

    /** Deletes most keys of a range, as the last changes of a large revision. */
    private void deleteMost(KeyRange range) {
      revision++;
      int sub = 1 << random.nextInt(8, 30);
      for (Map.Entry<Bytes, KeyRecord> each : model.scan(range, IndexReader.LATEST)) {
        if (random.nextInt(10) > 0) {
          assertThat(index.writer().tombstone(each.getKey(), revision, sub))
              .isEqualTo(model.tombstone(each.getKey(), revision, sub));
          sub++;
        }
      }
    }

    /** Deletes the keys of a lease in a revision of their own. */
    private void end(long lease) {
      revision++;
      int keysMax = 1 + random.nextInt(40);
      List<Bytes> deleted = new ArrayList<>();
      List<Bytes> expected = model.leasedKeys(lease);
      List<Bytes> taken = index.writer().takeLeased(lease, keysMax, 100_000);
      while (!taken.isEmpty()) {
        assertThat(taken).hasSizeLessThanOrEqualTo(keysMax);
        for (Bytes key : taken) {
          assertThat(index.writer().tombstone(key, revision, deleted.size()))
              .isEqualTo(model.tombstone(key, revision, deleted.size()));
          deleted.add(key);
        }
        taken = index.writer().takeLeased(lease, keysMax, 100_000);
      }
      assertThat(deleted).isEqualTo(expected);
    }

    void compact() {
      compactRevision = between(compactRevision, revision);
      Set<String> expected = model.compact(compactRevision);
      Set<String> dropped = new TreeSet<>();
      int longFrom = random.nextBoolean() ? IndexCompaction.LONG : random.nextInt(4);
      IndexCompaction compaction = index.writer().compaction(compactRevision, longFrom);
      boolean more = true;
      while (more) {
        more =
            compaction.step(
                1 + random.nextInt(400),
                (main, sub, tombstone) ->
                    assertThat(dropped.add(main + "/" + sub + (tombstone ? "t" : "")))
                        .as("dropped once")
                        .isTrue());
        if (random.nextInt(8) == 0) {
          // Later changes are above the compact revision, so they do not affect the result.
          change();
          index.writer().publish(revision);
        }
      }
      assertThat(dropped).isEqualTo(expected);
    }

    long readable() {
      return random.nextInt(3) == 0 ? IndexReader.LATEST : between(compactRevision, revision);
    }

    /** Most revisions have been skipped, so this prefers those near a change. */
    long between(long first, long last) {
      List<Long> changes = written.stream().filter(each -> each >= first && each <= last).toList();
      return changes.isEmpty() || random.nextInt(8) == 0
          ? first + random.nextLong(last - first + 1)
          : Math.clamp(
              changes.get(random.nextInt(changes.size())) + random.nextInt(-1, 3), first, last);
    }
  }

  private static List<Map.Entry<Bytes, KeyRecord>> scan(
      IndexReader reader, KeyRange range, long revision) {
    List<Map.Entry<Bytes, KeyRecord>> found = new ArrayList<>();
    IndexCursor cursor = reader.scan(range, revision);
    while (cursor.next()) {
      found.add(
          Map.entry(
              cursor.key(),
              new KeyRecord(
                  cursor.createRevision(), cursor.modRevision(), cursor.sub(), cursor.version())));
    }
    assertThat(cursor.next()).as("a cursor at its end stays there").isFalse();
    return found;
  }

  private static void compare(IndexReader reader, IndexModel model, KeyRange range, long at) {
    List<Map.Entry<Bytes, KeyRecord>> found = scan(reader, range, at);
    assertThat(found).as("%s at %s", range, at).isEqualTo(model.scan(range, at));
    assertThat(reader.count(range, at)).as("count of %s at %s", range, at).isEqualTo(found.size());
    for (IndexCursor cursor = reader.scan(range, at); cursor.next(); ) {
      KeyValue kv = model.keyValue(cursor.key(), at);
      assertThat(cursor.valueLength()).isEqualTo(kv.value().length());
      assertThat(cursor.recordLength(true))
          .isEqualTo(
              KeyValueFormat.size(
                  kv.key(),
                  kv.createRevision(),
                  kv.modRevision(),
                  kv.version(),
                  kv.value(),
                  kv.lease()));
    }
  }

  private static void compareLeases(IndexReader reader, IndexModel model) {
    for (long lease : World.LEASES) {
      List<Bytes> keys = new ArrayList<>();
      assertThat(reader.allLeasedMatch(lease, keys::add)).isTrue();
      assertThat(keys).as("keys of lease %s", lease).isEqualTo(model.leasedKeys(lease));
    }
  }

  private static void compareChanges(IndexView view, World world) {
    KeyRange range = world.keys.range();
    long from = Math.min(world.readable(), world.revision);
    long to = Math.min(from + world.random.nextInt(200), world.revision);
    int limit = from % 2 == 0 ? 5 : Integer.MAX_VALUE;
    List<RevisionKey> expected =
        world.model.changes(range, from, to).stream().limit(limit).toList();
    RevisionKey first = new RevisionKey(from, 0, false);

    assertThat(view.changes(range, first, to, limit, Integer.MAX_VALUE))
        .as("changes of %s from %s to %s", range, from, to)
        .isEqualTo(expected);
    if (!expected.isEmpty()) {
      assertThat(view.changes(range, first, to, limit, 0)).as("more than may be visited").isNull();
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void randomHistoryReadsLikeTheModel(long seed) {
    World world = new World(seed);
    try (KeyIndex index = world.index) {

      for (int round = 0; round < 16; round++) {
        for (int i = world.random.nextInt(90); i > 0; i--) {
          world.change();
          if (world.random.nextInt(20) == 0) {
            compare(index.writer(), world.model, world.keys.range(), world.readable());
            compareLeases(index.writer(), world.model);
          }
        }
        if (world.random.nextInt(4) == 0) {
          world.compact();
        }
        index.writer().publish(world.revision);
        try (IndexView view = index.view()) {
          compareLeases(view, world.model);
          for (int i = 0; i < 8; i++) {
            compare(view, world.model, world.keys.range(), world.readable());
            compareChanges(view, world);
          }
          for (int i = 0; i < 200; i++) {
            Bytes key = world.keys.key();
            long at = world.readable();
            assertThat(view.get(key, at)).isEqualTo(world.model.get(key, at));
          }
        }
      }

      index.writer().publish(world.revision);
      index.writer().publish(world.revision);
      IndexAudit.check(index);
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void pinnedStatesStayIntactDuringWrites(long seed) {
    record Pinned(IndexView view, IndexModel model, long revision, long compactRevision) {}
    World world = new World(seed);
    try (KeyIndex index = world.index) {
      List<Pinned> pinned = new ArrayList<>();

      for (int round = 0; round < 16; round++) {
        for (int i = world.random.nextInt(60); i > 0; i--) {
          world.change();
        }
        if (world.random.nextInt(3) == 0) {
          world.compact();
        }
        IndexRoot root = index.writer().publish(world.revision);
        IndexView view =
            requireNonNull(index.tryView(root), "the newest state can always be pinned");
        pinned.add(new Pinned(view, world.model.copy(), world.revision, world.compactRevision));
        while (pinned.size() > 1 + world.random.nextInt(8)) {
          Pinned oldest = pinned.remove(world.random.nextInt(pinned.size()));
          for (int i = 0; i < 4; i++) {
            long at = world.between(oldest.compactRevision, oldest.revision);
            compare(oldest.view, oldest.model, world.keys.range(), at);
          }
          compareLeases(oldest.view, oldest.model);
          oldest.view.close();
        }
      }

      pinned.forEach(p -> p.view.close());
      for (int i = 0; i < 3; i++) {
        index.writer().publish(world.revision);
      }
      assertThat(index.reclamation().waiting()).as("pages waiting without readers").isZero();
      IndexAudit.check(index);
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void bulkLoadGivesTheSameAsWriting(long seed) {
    World world = new World(seed);
    for (int i = 0; i < 700; i++) {
      world.change();
    }
    if (seed % 2 == 0) {
      world.compact();
    }
    int partitions = 1 + (int) (seed % 4);
    List<Map.Entry<Bytes, IndexModel.Entry>> records = world.model.records();
    world.index.close();

    try (KeyIndex index = new KeyIndex()) {
      IndexLoader loader = index.loader(partitions);
      for (int p = 0; p < partitions; p++) {
        try (IndexLoader.Partition partition = loader.partition(p)) {
          int from = records.size() * p / partitions;
          int to = records.size() * (p + 1) / partitions;
          for (Map.Entry<Bytes, IndexModel.Entry> record : records.subList(from, to)) {
            IndexModel.Entry e = record.getValue();
            partition.add(e.keyValue(record.getKey()), e.main(), e.sub(), e.tombstone());
          }
        }
      }
      IndexRoot root = loader.finish(world.revision);

      IndexAudit.check(index);
      assertThat(root.alive()).isEqualTo(world.model.scan(KeyRange.ALL, Long.MAX_VALUE).size());
      try (IndexView view = index.view()) {
        compareLeases(view, world.model);
        for (int i = 0; i < 50; i++) {
          compare(view, world.model, world.keys.range(), world.readable());
        }
      }

      // The loaded tree can be changed like any other.
      for (int i = 0; i < 300; i++) {
        world.revision++;
        Bytes key = world.keys.key();
        long lease = World.LEASES[i % World.LEASES.length];
        assertThat(
                index
                    .writer()
                    .put(
                        key,
                        world.revision,
                        0,
                        IndexModel.value(world.revision, 0).length(),
                        lease))
            .isEqualTo(world.model.put(key, world.revision, 0, lease));
      }
      IndexCompaction compaction = index.writer().compaction(world.revision);
      while (compaction.step(100, (main, sub, tombstone) -> {})) {}
      world.model.compact(world.revision);
      compare(index.writer(), world.model, KeyRange.ALL, IndexReader.LATEST);
      compareLeases(index.writer(), world.model);
      index.writer().publish(world.revision);
      index.writer().publish(world.revision);
      IndexAudit.check(index);
    }
  }

  @Test
  void emptyIndexHoldsNothing() {
    try (KeyIndex index = new KeyIndex();
        IndexView view = index.view()) {
      assertThat(view.get(Bytes.utf8("a"), IndexReader.LATEST)).isNull();
      assertThat(view.scan(KeyRange.ALL, IndexReader.LATEST).next()).isFalse();
      assertThat(view.count(KeyRange.ALL, IndexReader.LATEST)).isZero();
      assertThat(index.writer().tombstone(Bytes.utf8("a"), 2, 0)).isNull();
    }
  }

  /** A client that consumes keys in order leaves many deleted keys before the first live key. */
  @Test
  void keyBehindManyDeletedOnesIsFoundQuickly() {
    int deleted = 200_000;
    try (KeyIndex index = new KeyIndex()) {
      IndexWriter writer = index.writer();
      for (int i = 0; i <= deleted; i++) {
        writer.put(Bytes.utf8("key" + (1_000_000 + i)), 1 + i, 0);
      }
      for (int i = 0; i < deleted; i++) {
        writer.tombstone(Bytes.utf8("key" + (1_000_000 + i)), 2 + deleted + i, 0);
      }

      long skipping = Long.MAX_VALUE;
      long visiting = Long.MAX_VALUE;
      for (int round = 0; round < 20; round++) {
        skipping = Math.min(skipping, nanosToFirstKey(writer, IndexReader.LATEST, 1 + deleted));
        // A scan at an explicit revision visits every deleted key.
        visiting = Math.min(visiting, nanosToFirstKey(writer, 1 + 2 * deleted, 1 + deleted));
      }

      assertThat(skipping).isLessThan(visiting / 10);
    }
  }

  /** Measures this thread's CPU time, which excludes other work on the machine. */
  private static long nanosToFirstKey(IndexWriter writer, long revision, long created) {
    long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    IndexCursor cursor = writer.scan(KeyRange.ALL, revision);
    boolean found = cursor.next();
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
    assertThat(found && cursor.createRevision() == created).isTrue();
    return nanos;
  }

  @Test
  void unpublishedWritesAreSeenByTheWriterOnly() {
    try (KeyIndex index = new KeyIndex()) {
      Bytes key = Bytes.utf8("a");

      index.writer().put(key, 2, 0);

      assertThat(index.writer().get(key, IndexReader.LATEST)).isEqualTo(new KeyRecord(2, 2, 0, 1));
      try (IndexView view = index.view()) {
        assertThat(view.get(key, IndexReader.LATEST)).isNull();
      }
    }
  }

  @Test
  void stateThatWasReplacedTwiceIsRefusedOnceItsPagesMayBeReused() {
    try (KeyIndex index = new KeyIndex()) {
      IndexWriter writer = index.writer();
      writer.put(Bytes.utf8("a"), 2, 0);
      IndexRoot first = writer.publish(2);
      writer.put(Bytes.utf8("b"), 3, 0);
      writer.publish(3);
      closeIfPresent(index.tryView(first), true);

      writer.put(Bytes.utf8("c"), 4, 0);
      writer.publish(4);

      closeIfPresent(index.tryView(first), false);
    }
  }

  private static void closeIfPresent(@Nullable IndexView view, boolean present) {
    assertThat(view != null).isEqualTo(present);
    if (view != null) {
      view.close();
    }
  }

  @Test
  void recordsOfAKeyAreDroppedOldestFirst() {
    try (KeyIndex index = new KeyIndex()) {
      Bytes key = Bytes.utf8("a");
      for (int i = 2; i < 300; i++) {
        index.writer().put(key, i, 0);
      }
      index.writer().tombstone(key, 300, 0);
      List<Long> dropped = new ArrayList<>();

      IndexCompaction compaction = index.writer().compaction(301);
      while (compaction.step(1, (main, sub, tombstone) -> dropped.add(main))) {}

      assertThat(dropped).isEqualTo(LongStream.rangeClosed(2, 300).boxed().toList());
    }
  }

  /** The revisions pass the limits of signed and unsigned 32 bits, or lie far beyond. */
  @ParameterizedTest
  @ValueSource(longs = {2, (1L << 31) - 20_000, (1L << 32) - 20_000, 1L << 60})
  void historyOfAHotKeyIsReadAtEveryRevision(long first) {
    try (KeyIndex index = new KeyIndex()) {
      Bytes key = Bytes.utf8("hot");
      long last = first + 40_000;
      for (long i = first; i <= last; i++) {
        index.writer().put(key, i, 0);
      }

      for (long i = first; i <= last; i++) {
        assertThat(index.writer().get(key, i)).isEqualTo(new KeyRecord(first, i, 0, i - first + 1));
      }

      IndexCompaction compaction = index.writer().compaction(first + 1000);
      while (compaction.step(1000, (main, sub, tombstone) -> {})) {}
      for (long i = first + 1000; i <= last; i += 7) {
        assertThat(index.writer().get(key, i)).isEqualTo(new KeyRecord(first, i, 0, i - first + 1));
      }
    }
  }

  @Test
  void olderRevisionOfAKeyTakes22BytesAtMost() {
    try (KeyIndex index = new KeyIndex()) {
      int revisions = 100_000;

      for (int i = 1; i <= revisions; i++) {
        index.writer().put(Bytes.utf8("hot"), i, 0);
      }

      assertThat((long) index.slab().pagesUsed() * Page.SIZE).isLessThan(22L * revisions);
    }
  }

  /** Each step blocks the apply lane, so the duration of a step must not grow with the history. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10_000, 19_999})
  void historyOfAHotKeyIsCompactedInSmallSteps(int compactRevision) {
    try (KeyIndex index = new KeyIndex()) {
      Bytes key = Bytes.utf8("hot");
      int last = 20_000;
      for (int i = 1; i <= last; i++) {
        index.writer().put(key, i, 0);
      }
      index.writer().publish(last);

      IndexCompaction compaction = index.writer().compaction(compactRevision);
      int revision = last;
      boolean more = true;
      while (more) {
        long droppedBefore = compaction.dropped();
        long bytesBefore = index.usedBytes();
        more = compaction.step(100, (main, sub, tombstone) -> {});
        assertThat(compaction.dropped() - droppedBefore).isLessThanOrEqualTo(100);
        assertThat(index.usedBytes() - bytesBefore).as("written").isLessThanOrEqualTo(3 * 4096);
        // The key is changed all the time.
        index.writer().put(key, ++revision, 0);
        index.writer().publish(revision);
      }

      assertThat(compaction.dropped()).isEqualTo(compactRevision - 1);
      for (int i = compactRevision; i <= revision; i += 7) {
        assertThat(index.writer().get(key, i)).isEqualTo(new KeyRecord(1, i, 0, i));
      }
      IndexAudit.check(index);
    }
  }

  @Test
  void moreViewsThanSlotsCanBeOpen() {
    try (KeyIndex index = new KeyIndex()) {
      List<IndexView> views = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        views.add(index.view());
      }
      assertThat(index.reclamation().readers().open()).isEqualTo(300);
      views.forEach(IndexView::close);
      assertThat(index.reclamation().readers().open()).isZero();
    }
  }

  @Test
  void keysOfTheLargestRequestWork() {
    try (KeyIndex index = new KeyIndex()) {
      List<Bytes> keys = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        byte[] key = new byte[1_500_000 + i % 2];
        key[key.length - 1] = (byte) (i / 2);
        keys.add(Bytes.of(key));
      }
      IndexModel model = new IndexModel();
      for (int i = 0; i < keys.size(); i++) {
        index.writer().put(keys.get(i), i + 2, 0, IndexModel.value(i + 2, 0).length(), 0);
        model.put(keys.get(i), i + 2, 0, 0);
      }
      index.writer().publish(30);

      try (IndexView view = index.view()) {
        compare(view, model, KeyRange.ALL, IndexReader.LATEST);
        compare(view, model, KeyRange.from(keys.get(7)), 20);
      }

      for (int i = 0; i < keys.size(); i++) {
        index.writer().tombstone(keys.get(i), 31, i);
      }
      while (index.writer().compaction(32).step(1000, (main, sub, tombstone) -> {})) {}
      for (int i = 0; i < 3; i++) {
        index.writer().publish(32);
      }
      IndexAudit.check(index);
      assertThat(index.usedBytes()).as("everything given back").isLessThan(16_384);
    }
  }
}
