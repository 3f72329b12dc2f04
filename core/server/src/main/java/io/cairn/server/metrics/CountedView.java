// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * A storage view that is included in the count of open views until it is closed. It may be closed
 * more than once.
 */
final class CountedView implements StorageView {
  private final StorageView view;
  private final LongAdder open;
  private final AtomicBoolean closed = new AtomicBoolean();

  CountedView(StorageView view, LongAdder open) {
    this.view = view;
    this.open = open;
    open.increment();
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    view.get(table, keys, found);
  }

  @Override
  public Cursor scan(Table table, Bytes from, Bytes to) {
    return view.scan(table, from, to);
  }

  @Override
  public Cursor scanReverse(Table table, Bytes from, Bytes to) {
    return view.scanReverse(table, from, to);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      open.decrement();
    }
    view.close();
  }
}
