// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import java.util.Iterator;
import java.util.Map;
import java.util.Map.Entry;
import java.util.NavigableMap;

/** A cursor over a small number of entries in memory. */
@OnLane("owner")
public final class EntryList implements Cursor {
  private final Iterator<Entry<Bytes, Bytes>> rest;
  private Entry<Bytes, Bytes> present = Map.entry(Bytes.EMPTY, Bytes.EMPTY);

  /** Creates a cursor over {@code entries}. The map must not change while the cursor is in use. */
  public EntryList(NavigableMap<Bytes, Bytes> entries) {
    this.rest = entries.entrySet().iterator();
  }

  @Override
  public boolean next() {
    if (!rest.hasNext()) {
      return false;
    }
    present = rest.next();
    return true;
  }

  @Override
  public Bytes key() {
    return present.getKey();
  }

  @Override
  public Bytes value() {
    return present.getValue();
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
