// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.store.Bytes;

/** One change within a commit. The engine may use the bytes only until the commit returns. */
public sealed interface Mutation {
  /** The table that changes. */
  Table table();

  /** Sets the value of a key, replacing any existing value. */
  record Put(Table table, Bytes key, Bytes value) implements Mutation {}

  /** Removes a key; nothing happens if it is not there. */
  record Delete(Table table, Bytes key) implements Mutation {}

  /**
   * Removes every key from {@code from} (inclusive) to {@code to} (exclusive). An empty {@code to}
   * means that there is no upper bound.
   */
  record DeleteRange(Table table, Bytes from, Bytes to) implements Mutation {}
}
