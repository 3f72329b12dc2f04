// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The list that an engine gets in a commit. It has its own copies of all bytes, which {@link
 * #takeBack} overwrites as a caller may do.
 */
final class Batch extends AbstractList<Mutation> {
  static final int COUNTER_BYTES = 3;

  private final List<Mutation> mutations = new ArrayList<>();
  private final List<byte[]> arrays = new ArrayList<>();
  private final IntConsumer reading;

  /** {@code reading} is called with the position of each mutation that the engine reads. */
  Batch(List<Mutation> originals, IntConsumer reading) {
    this.reading = reading;
    for (Mutation original : originals) {
      mutations.add(
          switch (original) {
            case Mutation.Put(var table, var key, var value) ->
                new Mutation.Put(copy(table), lend(key), lend(value));
            case Mutation.Delete(var table, var key) -> new Mutation.Delete(copy(table), lend(key));
            case Mutation.DeleteRange(var table, var from, var to) ->
                new Mutation.DeleteRange(copy(table), lend(from), lend(to));
          });
    }
  }

  /** The mutations that these edits stand for. */
  static List<Mutation> expand(List<Edit> edits) {
    List<Mutation> all = new ArrayList<>();
    for (Edit edit : edits) {
      switch (edit) {
        case Edit.Put(var table, var key, int count, var value) ->
            IntStream.range(0, count)
                .forEach(i -> all.add(new Mutation.Put(table, key(key, i), value(value, i))));
        case Edit.Delete(var table, var key, int count) ->
            IntStream.range(0, count)
                .forEach(i -> all.add(new Mutation.Delete(table, key(key, i))));
        case Edit.DeleteRange(var table, var from, var to) ->
            all.add(new Mutation.DeleteRange(table, from, to));
      }
    }
    return all;
  }

  /** The key at this position of an edit that begins at {@code first}. */
  static Bytes key(Bytes first, int position) {
    if (position == 0) {
      return first;
    }
    int kept = Math.min(first.length(), StorageOptions.KEY_BYTES_MAX - COUNTER_BYTES);
    return Bytes.of(
        ByteBuffer.allocate(kept + COUNTER_BYTES)
            .put(first.array(), first.offset(), kept)
            .put((byte) (position >> Short.SIZE))
            .putShort((short) position)
            .array());
  }

  /**
   * Copies bytes to the start, the middle or the end of a larger array, or to an array of their
   * own. The choice depends only on the bytes, so that it stays the same while a history shrinks.
   */
  static Bytes embed(Bytes bytes) {
    int choice = bytes.isEmpty() ? 3 : bytes.length() + bytes.byteAt(bytes.length() - 1);
    int before = choice & 1;
    byte[] array = new byte[before + bytes.length() + (choice & 2)];
    bytes.copyTo(array, before);
    return Bytes.of(array, before, bytes.length());
  }

  void takeBack() {
    arrays.forEach(array -> Arrays.fill(array, (byte) '!'));
    mutations.clear();
  }

  @Override
  public Mutation get(int index) {
    reading.accept(index);
    return mutations.get(index);
  }

  @Override
  public int size() {
    return mutations.size();
  }

  private Bytes lend(Bytes bytes) {
    Bytes copy = embed(bytes);
    arrays.add(copy.array());
    return copy;
  }

  /** An engine must not compare tables by identity. */
  private static Table copy(Table table) {
    return new Table(table.name(), table.keys());
  }

  private static Bytes value(Edit.Value value, int position) {
    byte[] bytes = new byte[value.length()];
    Bytes pattern = value.pattern();
    if (pattern.isEmpty()) {
      new SplittableRandom(((long) value.seed() << Integer.SIZE) + position).nextBytes(bytes);
    } else {
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = pattern.byteAt(i % pattern.length());
      }
    }
    return Bytes.of(bytes);
  }
}
