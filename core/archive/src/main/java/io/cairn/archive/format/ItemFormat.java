// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;

/**
 * Encodes and decodes archive items. An item is encoded as its kind, followed by its fields.
 * Numbers are varints; byte strings are prefixed with their length.
 */
public final class ItemFormat {
  private static final int PREVIOUS = 1;
  private static final int KEY_CHANGE = 2;
  private static final int PUT = 3;
  private static final int DELETE = 4;
  private static final int DELETE_RANGE = 5;
  private static final int REACHED = 6;
  private static final int SNAPSHOT_PART = 7;
  private static final int RECORD_PARTS = 8;
  private static final int LASTED_UNTIL = 9;
  private static final int REPLACES = 10;

  private ItemFormat() {}

  static void write(Item item, ObjectBuffer out) {
    switch (item) {
      case Item.KeyChange(RevisionKey at, Bytes record) ->
          out.add(KEY_CHANGE)
              .add(at.main())
              .add((long) at.sub() << 1 | (at.tombstone() ? 1 : 0))
              .add(record);
      case Item.Previous(String name) -> out.add(PREVIOUS).add(Bytes.utf8(name));
      case Item.RowChange(Mutation mutation) -> write(mutation, out);
      case Item.Reached(Point point, long millis, long compactRevision) ->
          out.add(REACHED)
              .add(point.index())
              .add(point.revision())
              .add(millis)
              .add(compactRevision);
      case Item.SnapshotPart(Bytes part) -> out.add(SNAPSHOT_PART).add(part);
      case Item.RecordParts(int count) -> out.add(RECORD_PARTS).add(count);
      case Item.LastedUntil(long millis) -> out.add(LASTED_UNTIL).add(millis);
      case Item.Replaces(long random) -> out.add(REPLACES).add(random);
    }
  }

  private static void write(Mutation mutation, ObjectBuffer out) {
    Bytes table = Bytes.utf8(mutation.table().name());
    switch (mutation) {
      case Mutation.Put put -> out.add(PUT).add(table).add(put.key()).add(put.value());
      case Mutation.Delete delete -> out.add(DELETE).add(table).add(delete.key());
      case Mutation.DeleteRange range ->
          out.add(DELETE_RANGE).add(table).add(range.from()).add(range.to());
    }
  }

  /**
   * Reads the next item without copying. The item shares the array of {@code in}.
   *
   * @throws IllegalArgumentException if the content is malformed
   */
  public static Item read(WireCursor in) {
    return switch (count(in)) {
      case PREVIOUS -> new Item.Previous(in.bytes().toUtf8());
      case KEY_CHANGE -> {
        long main = in.varint();
        long sub = in.varint();
        if (main < 0 || sub >>> 1 > Integer.MAX_VALUE) {
          throw in.malformed("a revision is out of range");
        }
        yield new Item.KeyChange(
            new RevisionKey(main, (int) (sub >>> 1), (sub & 1) != 0), in.bytes());
      }
      case PUT -> new Item.RowChange(new Mutation.Put(table(in), in.bytes(), in.bytes()));
      case DELETE -> new Item.RowChange(new Mutation.Delete(table(in), in.bytes()));
      case DELETE_RANGE ->
          new Item.RowChange(new Mutation.DeleteRange(table(in), in.bytes(), in.bytes()));
      case REACHED ->
          new Item.Reached(new Point(in.varint(), in.varint()), in.varint(), in.varint());
      case SNAPSHOT_PART -> new Item.SnapshotPart(in.bytes());
      case RECORD_PARTS -> new Item.RecordParts(count(in));
      case LASTED_UNTIL -> new Item.LastedUntil(in.varint());
      case REPLACES -> new Item.Replaces(in.varint());
      default -> throw in.malformed("an item has an unknown type");
    };
  }

  private static int count(WireCursor in) {
    long number = in.varint();
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw in.malformed("a number is out of range");
    }
    return (int) number;
  }

  private static Table table(WireCursor in) {
    String name = in.bytes().toUtf8();
    return ChangeJournal.TABLES.stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow(() -> in.malformed("a row belongs to an unknown table"));
  }
}
