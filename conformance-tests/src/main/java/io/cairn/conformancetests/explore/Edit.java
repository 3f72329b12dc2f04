// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;

/**
 * A short description of some mutations. If an edit has a count above 1, it stands for its key and
 * for further keys that consist of its key and a counter of three bytes.
 */
public sealed interface Edit {
  /** Puts {@code count} keys. */
  record Put(Table table, Bytes key, int count, Value value) implements Edit {}

  /** Deletes {@code count} keys. */
  record Delete(Table table, Bytes key, int count) implements Edit {}

  /** Deletes a range. */
  record DeleteRange(Table table, Bytes from, Bytes to) implements Edit {}

  /** A value that repeats a pattern. If the pattern is empty, the seed determines random bytes. */
  record Value(int length, Bytes pattern, int seed) {}
}
