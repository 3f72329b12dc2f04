// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws the keys of one history. It prefers keys that are in use, and their close neighbours. */
final class Keys {
  private static final int MAX = StorageOptions.KEY_BYTES_MAX;

  /**
   * The ends of signed and unsigned bytes, separators, wildcards, letters of table names, two pairs
   * with equal hash codes, and UTF-8 sequences that UTF-16 sorts the other way round.
   */
  private static final List<String> SYMBOLS =
      List.of(
          "00",
          "01",
          "7f",
          "80",
          "fe",
          "ff",
          "0a",
          "20",
          "25",
          "27",
          "2f",
          "3a",
          "5c",
          "41",
          "61",
          "62",
          "4161",
          "4242",
          "efbfbd",
          "f0908080");

  private final Dice dice;
  private final List<String> symbols;
  private final Bytes prefix;
  private final List<Supplier<Bytes>> styles;
  private final List<Bytes> used = new ArrayList<>();
  private final List<Bytes> appended = new ArrayList<>();
  private int sequence;

  Keys(Dice dice) {
    this.dice = dice;
    symbols = dice.mix(dice.oneIn(3) ? List.of("00", "ff", "62", "4161", "4242") : SYMBOLS);
    prefix = cut(Hex.parse(dice.of(symbols) + "*" + dice.size(MAX)), MAX - 1);
    sequence = dice.of(List.of(0, 0xf0, 0x7fff_fff0, 0xff00_0000));
    styles =
        dice.mix(
            List.of(
                this::word,
                () -> join(prefix, word()),
                () -> join(word(), prefix),
                () -> dice.bytes(1 + dice.size(dice.oneIn(8) ? MAX - 1 : 15)),
                () ->
                    Hex.parse(
                        dice.of(List.of("00*", "ff*"))
                            + dice.of(List.of(1, 2, 8, 127, 128, MAX - 1, MAX)))));
  }

  /** The first key of an edit that puts {@code count} keys. */
  Bytes toPut(Table table, int count) {
    Bytes key =
        table.equals(Steps.LOG)
            ? ascending()
            : dice.oneIn(2) ? toFind(table) : dice.of(styles).get();
    known(table)
        .addAll(List.of(key, Batch.key(key, dice.size(count - 1)), Batch.key(key, count - 1)));
    return key;
  }

  /** A key that has probably been put. */
  Bytes toFind(Table table) {
    List<Bytes> known = known(table);
    if (known.isEmpty() || dice.oneIn(10)) {
      return dice.of(styles).get();
    }
    Bytes key = dice.oneIn(2) ? dice.of(known) : known.reversed().get(dice.size(known.size() - 1));
    return dice.oneIn(4) ? neighbour(key) : key;
  }

  /** An end of a range, which may be empty, or longer than any key. */
  Bytes bound(Table table) {
    return dice.oneIn(5) ? Bytes.EMPTY : dice.oneIn(6) ? toFind(table).successor() : toFind(table);
  }

  private List<Bytes> known(Table table) {
    return table.equals(Steps.LOG) ? appended : used;
  }

  private Bytes ascending() {
    Bytes number = Bytes.of(ByteBuffer.allocate(Integer.BYTES).putInt(sequence++).array());
    return join(cut(prefix, MAX - Integer.BYTES - Batch.COUNTER_BYTES), number);
  }

  private Bytes neighbour(Bytes key) {
    byte[] changed = key.toByteArray();
    switch (dice.below(4)) {
      case 0 -> {
        return join(key, Hex.parse(dice.of(List.of("00", "ff"))));
      }
      case 1 -> {
        return cut(key, Math.max(1, key.length() - 1));
      }
      case 2 -> changed[changed.length - 1] += (byte) (dice.oneIn(2) ? 1 : -1);
      default -> changed[dice.below(changed.length)] ^= (byte) (1 << dice.below(Byte.SIZE));
    }
    return Bytes.of(changed);
  }

  private Bytes word() {
    return Hex.parse(
        Stream.generate(() -> dice.of(symbols))
            .limit(1L + dice.below(3))
            .collect(Collectors.joining()));
  }

  private static Bytes join(Bytes first, Bytes second) {
    byte[] both = Arrays.copyOf(first.toByteArray(), first.length() + second.length());
    second.copyTo(both, first.length());
    return cut(Bytes.of(both), MAX);
  }

  private static Bytes cut(Bytes bytes, int length) {
    return bytes.slice(0, Math.min(length, bytes.length()));
  }
}
