// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Stored rows that can be scanned once. One scan is enough to load the access control state. */
public final class Rows implements StorageView, Cursor {
  private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
  private Bytes key = Bytes.EMPTY;

  private Rows() {}

  /** Loads the rows that {@code puts} have written, as a restart does. */
  public static void load(AccessControl access, List<Mutation> puts) {
    Rows stored = new Rows();
    puts.stream()
        .map(Mutation.Put.class::cast)
        .forEach(put -> stored.rows.put(put.key(), put.value()));
    access.load(stored);
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Cursor scan(Table table, Bytes from, Bytes to) {
    return this;
  }

  @Override
  public Cursor scanReverse(Table table, Bytes from, Bytes to) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean next() {
    key = Objects.requireNonNullElse(rows.higherKey(key), Bytes.EMPTY);
    return !key.isEmpty();
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public Bytes value() {
    return Objects.requireNonNull(rows.get(key));
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
