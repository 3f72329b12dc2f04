// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.forwarding;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cursor that forwards to the iterator of a map. */
public final class MapCursor implements Cursor {
  private final Iterator<Map.Entry<Bytes, Bytes>> rest;
  private Map.@Nullable Entry<Bytes, Bytes> row;

  /** Creates a cursor before the first of {@code rows}. */
  public MapCursor(Map<Bytes, Bytes> rows) {
    this.rest = rows.entrySet().iterator();
  }

  @Override
  public boolean next() {
    row = rest.hasNext() ? rest.next() : null;
    return row != null;
  }

  @Override
  public Bytes key() {
    return row().getKey();
  }

  @Override
  public Bytes value() {
    return row().getValue();
  }

  private Map.Entry<Bytes, Bytes> row() {
    if (row == null) {
      throw new IllegalStateException("the cursor is not positioned on a row");
    }
    return row;
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
