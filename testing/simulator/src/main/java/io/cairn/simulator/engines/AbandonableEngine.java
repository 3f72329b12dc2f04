// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.conformancetests.forwarding.ForwardingCursor;
import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.forwarding.ForwardingView;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a real storage engine for use in a simulated process. A process may exit without closing
 * its engine. The operating system cleans up after a real process, but not after a simulated one.
 * This class therefore releases the engine's resources, in the order that storage rule S11
 * requires.
 */
@ThreadSafe // A simulation has only one thread.
final class AbandonableEngine implements ForwardingEngine {
  private static final long BARRIER_NANOS = 200_000;

  private final StorageEngine engine;
  private final List<Table> tables;
  private final EventQueue queue;
  private final Set<View> views = new LinkedHashSet<>();
  private boolean closed;
  private boolean isAbandoned;

  /**
   * The cached size of the engine. Each commit resets this field to null, and the size is
   * recomputed on demand.
   */
  private @Nullable StorageSize size;

  AbandonableEngine(StorageEngine engine, List<Table> tables, EventQueue queue) {
    this.engine = engine;
    this.tables = tables;
    this.queue = queue;
  }

  /** Closes everything that is still open. */
  void abandon() {
    isAbandoned = true;
    List.copyOf(views).forEach(View::abandon);
    close();
  }

  @Override
  public StorageEngine delegate() {
    return engine;
  }

  @Override
  public StorageView view() {
    View view = new View(engine.view());
    views.add(view);
    return view;
  }

  @Override
  public void commit(List<Mutation> batch) {
    size = null;
    engine.commit(batch);
  }

  /**
   * Returns the size of the keys and values. The engine's own figure would make runs
   * nondeterministic, because it depends on the timing of background threads.
   */
  @Override
  public StorageSize size() {
    if (size == null) {
      long bytes = 0;
      try (StorageView view = engine.view()) {
        for (Table table : tables) {
          try (Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
              bytes += cursor.key().length() + cursor.value().length();
            }
          }
        }
      }
      size = new StorageSize(bytes, bytes);
    }
    return size;
  }

  @Override
  public void barrier() {
    // The simulator closes the parts of a dead process, which must make nothing durable.
    if (!isAbandoned) {
      engine.barrier();
      queue.elapse(BARRIER_NANOS);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      engine.close();
    }
  }

  private final class View implements ForwardingView {
    private final StorageView view;
    private final Set<Cursor> cursors = new LinkedHashSet<>();

    View(StorageView view) {
      this.view = view;
    }

    @Override
    public StorageView delegate() {
      return view;
    }

    void abandon() {
      new ArrayList<>(cursors).forEach(Cursor::close);
      close();
    }

    @Override
    public Cursor scan(Table table, Bytes from, Bytes to) {
      return new Walk(view.scan(table, from, to));
    }

    @Override
    public Cursor scanReverse(Table table, Bytes from, Bytes to) {
      return new Walk(view.scanReverse(table, from, to));
    }

    @Override
    public void close() {
      if (views.remove(this)) {
        view.close();
      }
    }

    private final class Walk implements ForwardingCursor {
      private final Cursor cursor;

      Walk(Cursor cursor) {
        this.cursor = cursor;
        cursors.add(this);
      }

      @Override
      public Cursor delegate() {
        return cursor;
      }

      @Override
      public void close() {
        if (cursors.remove(this)) {
          cursor.close();
        }
      }
    }
  }
}
