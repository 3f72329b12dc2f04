// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LeafEncodingTest {
  private record Change(Bytes key, long main, int sub, boolean tombstone, long lease) {
    void applyTo(IndexWriter writer) {
      if (tombstone) {
        var _ = writer.tombstone(key, main, sub);
      } else {
        var _ = writer.put(key, main, sub, IndexModel.value(main, sub).length(), lease);
      }
    }
  }

  private static final long RAISE = 3_000_000_000_000L;

  private final KeyIndex original = new KeyIndex();
  private final KeyIndex copy = new KeyIndex();
  private final List<Bytes> keys = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();
  private long revision = 1;
  private long encodedRevision;
  private int encodedVersion;

  @AfterEach
  void close() {
    original.close();
    copy.close();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void leavesOfDifferentStatesAndLaterChangesGiveTheSameIndex(long seed) throws IOException {
    Random random = new Random(seed);
    // Codes beyond 32 bits take the widest form of history records.
    while (seed % 2 == 0 && revision < (1L << 32) - 2000) {
      revision = Math.min(revision + RevisionCoder.SKIPPED_MIN - 1, (1L << 32) - 2000);
      var _ = original.writer().publish(revision);
    }
    write(random, 1000);
    revision += random.nextBoolean() ? 0 : RAISE;
    write(random, 1600);
    IndexCompaction compaction = original.writer().compaction(revision - 1500);
    assertThat(compaction.step(1_000_000, (_, _, _) -> {})).isFalse();
    write(random, 1);
    changes.clear();

    Queue<ByteBuffer> pieces = encode(() -> write(random, random.nextInt(8)));
    write(random, 50);

    checkCopy(pieces);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 9})
  void rowsThatALargeDeletionMovesBetweenLeavesAreEncodedOnce(int piecesBefore) throws IOException {
    revision++;
    for (int i = 0; i < 4000; i++) {
      Bytes key = Bytes.utf8("key-" + (10_000 + i));
      new Change(key, revision, i, false, 0).applyTo(original.writer());
      changes.add(new Change(key, revision + 1, i, true, 0));
    }
    var _ = original.writer().publish(revision);
    int[] encoded = {0};

    Queue<ByteBuffer> pieces =
        encode(() -> {
          if (++encoded[0] == piecesBefore) {
            changes.forEach(change -> change.applyTo(original.writer()));
            var _ = original.writer().publish(++revision);
          }
        });

    checkCopy(pieces);
  }

  private void checkCopy(Queue<ByteBuffer> pieces) throws IOException {
    LeafDecoder.decode(copy, encodedRevision, pieces::poll);
    for (Change change : changes) {
      if (!copy.writer().hasReached(change.key(), change.main(), change.sub())) {
        change.applyTo(copy.writer());
      }
    }
    var _ = copy.writer().publish(revision);

    IndexAudit.check(copy);
    assertThat(recordsOf(copy)).isEqualTo(recordsOf(original));
  }

  @Test
  void emptyIndexHasNoItems() throws IOException {
    Queue<ByteBuffer> pieces = encode(() -> {});

    assertThat(pieces).isEmpty();
    LeafDecoder.decode(copy, encodedRevision, pieces::poll);
    assertThat(copy.writer().publish(1).alive()).isZero();
    IndexAudit.check(copy);
  }

  /**
   * If this test fails, the on-disk image format has changed. Raise the version when you update the
   * checksum.
   */
  @Test
  void encodingBelongsToItsVersion() {
    write(new Random(1), 500);
    CRC32C crc = new CRC32C();

    encode(() -> {}).forEach(crc::update);

    assertThat(Map.of(encodedVersion, crc.getValue())).isEqualTo(Map.of(3, 452662842L));

    revision += RAISE;
    write(new Random(2), 500);
    crc.reset();
    encode(() -> {}).forEach(crc::update);

    assertThat(Map.of(encodedVersion, crc.getValue())).isEqualTo(Map.of(4, 1363388652L));
  }

  private Queue<ByteBuffer> encode(Runnable betweenPieces) {
    Queue<ByteBuffer> pieces = new ArrayDeque<>();
    LeafEncoder encoder = new LeafEncoder(original);
    for (boolean more = true; more; betweenPieces.run()) {
      ByteBuffer piece = ByteBuffer.allocate(LeafEncoder.ITEM_BYTES_MAX + 200);
      try (IndexView view = original.view()) {
        more = encoder.encode(view, piece);
        encodedRevision = view.root().revision();
        encodedVersion = encoder.version();
      }
      if (piece.flip().hasRemaining()) {
        pieces.add(piece);
      }
    }
    return pieces;
  }

  /** Writes and publishes revisions with new keys, changes of old keys, and one very busy key. */
  private void write(Random random, int revisions) {
    for (int i = 0; i < revisions; i++) {
      revision++;
      for (int sub = 0, subs = 1 + random.nextInt(3); sub < subs; sub++) {
        long lease = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 0;
        Change change = new Change(key(random), revision, sub, random.nextInt(6) == 0, lease);
        change.applyTo(original.writer());
        changes.add(change);
      }
      var _ = original.writer().publish(revision);
    }
  }

  private Bytes key(Random random) {
    if (keys.isEmpty() || random.nextInt(3) == 0) {
      int padding = random.nextInt(12) == 0 ? random.nextInt(3 * Page.SIZE) : 0;
      keys.add(Bytes.utf8("key-" + random.nextInt(9) + "x".repeat(padding) + random.nextInt()));
      return keys.getLast();
    }
    return keys.get(random.nextInt(3) == 0 ? 0 : random.nextInt(keys.size()));
  }

  /** Every key with its lease and all of its records. */
  private static List<Object> recordsOf(KeyIndex index) {
    List<Object> records = new ArrayList<>();
    try (IndexView view = index.view()) {
      IndexCursor rows = view.scan(KeyRange.ALL, IndexReader.LATEST);
      while (rows.nextRow()) {
        records.add(List.of(rows.key(), rows.lease(), rows.newestChange(), rows.footprint()));
        records.add(Optional.ofNullable(view.get(rows.key(), IndexReader.LATEST)));
        DeletedPut put = rows.deletedPut();
        if (put != null) {
          records.add(put.record());
          records.add(put.size());
        }
        for (int id = rows.history(); id != 0; id = HistoryPages.link(index.slab(), id)) {
          records.add(HistoryPages.record(index.slab(), id));
          records.add(HistoryPages.size(index.slab(), id));
        }
      }
    }
    return records;
  }
}
