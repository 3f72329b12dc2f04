// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import java.util.function.BinaryOperator;

/** A cursor over a table whose values are stored in a format other than etcd's. */
@OnLane("owner")
final class ConvertedEntries implements Cursor {
  private final Cursor stored;
  private final BinaryOperator<Bytes> toValue;

  /**
   * Creates a cursor with the keys of {@code stored}. Each value is the result of {@code toValue}
   * for the stored key and value.
   */
  ConvertedEntries(Cursor stored, BinaryOperator<Bytes> toValue) {
    this.stored = stored;
    this.toValue = toValue;
  }

  @Override
  public boolean next() {
    return stored.next();
  }

  @Override
  public Bytes key() {
    return stored.key();
  }

  @Override
  public Bytes value() {
    return toValue.apply(stored.key(), stored.value());
  }

  @Override
  public void close() {
    stored.close();
  }
}
