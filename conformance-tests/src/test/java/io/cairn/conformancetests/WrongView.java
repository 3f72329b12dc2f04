// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.forwarding.ForwardingCursor;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds a fault to a correct view. */
final class WrongView implements StorageView {
  private static final int LONG_SCAN_ENTRIES = 15_000;

  private final StorageEngine engine;
  private final Flaw flaw;
  private volatile StorageView view;
  private volatile boolean closed;
  private final Thread opener = Thread.currentThread();
  private @Nullable WrongCursor cursor;

  /** The thread that opened the cursor. A different rule covers the cursors of other threads. */
  private @Nullable Thread scanner;

  WrongView(StorageEngine engine, Flaw flaw) {
    this.engine = engine;
    this.flaw = flaw;
    view = engine.view();
  }

  boolean closed() {
    return closed;
  }

  /** Switches to the current state. */
  void moveOn() {
    view.close();
    view = engine.view();
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    if (flaw == Flaw.S2_A_VIEW_SERVES_ONE_THREAD && !Thread.currentThread().equals(opener)) {
      throw new IllegalStateException("not the thread that opened the view");
    }
    switch (flaw) {
      case S2_READS_BY_KEY_SEE_LATER_COMMITS -> {
        view.get(table, List.of(), found); // refuses if it is closed
        try (StorageView present = engine.view()) {
          present.get(table, keys, found);
        }
      }
      case S6_A_KEY_ASKED_TWICE_IS_RETURNED_ONCE -> {
        Set<Bytes> returned = new HashSet<>();
        view.get(
            table,
            keys,
            (position, value) -> {
              if (returned.add(keys.get(position))) {
                found.value(position, value);
              }
            });
      }
      case S6_EMPTY_VALUES_ARE_ABSENT ->
          view.get(
              table,
              keys,
              (position, value) -> {
                if (!value.isEmpty()) {
                  found.value(position, value);
                }
              });
      default -> view.get(table, keys, found);
    }
  }

  @Override
  public Cursor scan(Table table, Bytes from, Bytes to) {
    return opened(view.scan(table, from, to));
  }

  @Override
  public Cursor scanReverse(Table table, Bytes from, Bytes to) {
    return opened(view.scanReverse(table, from, to));
  }

  private Cursor opened(Cursor right) {
    return switch (flaw) {
      case S5_A_CURSOR_ENDS_THE_ONE_BEFORE_IT -> {
        WrongCursor before = cursor;
        if (before != null && Thread.currentThread().equals(scanner)) {
          before.left = 0;
        }
        scanner = Thread.currentThread();
        WrongCursor wrong = new WrongCursor(right, Integer.MAX_VALUE);
        cursor = wrong;
        yield wrong;
      }
      case S5_LONG_SCANS_END_EARLY -> new WrongCursor(right, LONG_SCAN_ENTRIES);
      case S5_A_CURSOR_BEGINS_ANEW_AFTER_ITS_END -> new CircularCursor(right);
      default -> right;
    };
  }

  @Override
  public void close() {
    if (flaw != Flaw.S11_A_CLOSED_VIEW_CAN_BE_READ) {
      view.close();
    }
    closed = true;
  }

  /** A cursor that returns an entry again after reaching the end, unless its range was empty. */
  private static final class CircularCursor implements ForwardingCursor {
    private final Cursor cursor;
    private boolean visited;
    private boolean ended;

    CircularCursor(Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public Cursor delegate() {
      return cursor;
    }

    @Override
    public boolean next() {
      if (visited && ended) {
        return true;
      }
      boolean more = cursor.next();
      visited |= more;
      ended = !more;
      return more;
    }
  }

  /** A cursor that stops after a given number of entries. */
  private static final class WrongCursor implements ForwardingCursor {
    private final Cursor cursor;
    private int left;

    WrongCursor(Cursor cursor, int left) {
      this.cursor = cursor;
      this.left = left;
    }

    @Override
    public Cursor delegate() {
      return cursor;
    }

    @Override
    public boolean next() {
      return left-- > 0 && cursor.next();
    }
  }
}
