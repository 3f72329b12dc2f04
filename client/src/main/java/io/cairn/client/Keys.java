// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;
import org.jspecify.annotations.Nullable;

/** A selection of keys: one key, a prefix or a range. Keys are ordered as unsigned bytes. */
public sealed class Keys permits Key {
  private final KeyRange range;

  Keys(KeyRange range) {
    this.range = range;
  }

  /** Selects one key. */
  public static Key key(String key) {
    return new Key(Utf8.encode(key));
  }

  /** Selects one binary key. */
  public static Key key(byte[] key) {
    return new Key(Bytes.of(key.clone()));
  }

  /** Selects the keys that begin with {@code prefix}. The empty prefix selects all keys. */
  public static Keys prefix(String prefix) {
    return new Keys(KeyRange.prefix(Utf8.encode(prefix)));
  }

  /** Selects the keys that begin with a binary prefix. */
  public static Keys prefix(byte[] prefix) {
    return new Keys(KeyRange.prefix(Bytes.of(prefix.clone())));
  }

  /**
   * Selects the keys from {@code from} (inclusive) to {@code to} (exclusive). {@code to} must be
   * greater than {@code from}.
   */
  public static Keys between(String from, String to) {
    return between(Utf8.encode(from), Utf8.encode(to));
  }

  /** Selects the binary keys from {@code from} (inclusive) to {@code to} (exclusive). */
  public static Keys between(byte[] from, byte[] to) {
    return between(Bytes.of(from.clone()), Bytes.of(to.clone()));
  }

  private static Keys between(Bytes from, Bytes to) {
    Bytes first = from.isEmpty() ? KeyRange.ZERO : from;
    // This check also rejects an end that is empty or a single zero byte. etcd would give those two
    // values a special meaning.
    if (to.compareTo(first) <= 0) {
      throw new IllegalArgumentException(
          "a range must end after its start, but goes from '" + from + "' to '" + to + "'");
    }
    return new Keys(new KeyRange(first, to));
  }

  /** Selects all keys. */
  public static Keys all() {
    return new Keys(KeyRange.ALL);
  }

  /** The condition that no selected key exists. */
  public final Condition isAbsent() {
    return Condition.of(range, Compare.Target.CREATE, Compare.Result.EQUAL, 0);
  }

  /** The condition that each selected key, if there is any, already existed at {@code revision}. */
  public final Condition hasNoneCreatedAfter(long revision) {
    return Condition.of(range, Compare.Target.CREATE, Compare.Result.LESS, revision + 1);
  }

  final KeyRange range() {
    return range;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof Keys that && range.equals(that.range);
  }

  @Override
  public final int hashCode() {
    return range.hashCode();
  }

  @Override
  public final String toString() {
    if (range.isSingle()) {
      return "'" + range.key() + "'";
    }
    if (range.equals(KeyRange.ALL)) {
      return "all keys";
    }
    return range.equals(KeyRange.prefix(range.key()))
        ? "the keys with prefix '" + range.key() + "'"
        : "the keys from '" + range.key() + "' to '" + range.end() + "'";
  }
}
