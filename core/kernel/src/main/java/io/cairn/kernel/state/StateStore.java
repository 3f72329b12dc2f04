// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The engine and the key index that hold a state. Applying an entry produces a new state in the
 * same store.
 *
 * <p>Every {@link State} refers to the store that holds its data. Installing a snapshot from
 * another member creates a new store. The former store is retired ({@link #retire}), and closed
 * after its last use.
 *
 * <p><b>Threads.</b> Any thread may call the methods other than {@link #retire}. A retired store
 * refuses new uses. A newer state has been published by then, and the caller uses that state
 * instead.
 */
@ThreadSafe
public final class StateStore {
  private final StorageEngine engine;
  private final KeyIndex index;

  // The reference count of the engine. Each user holds one reference, and the store itself holds
  // one until it is retired. Once the count reaches 0, no new reference can be taken.
  private final AtomicInteger uses = new AtomicInteger(1);

  // The thread that closes the member sets this, before the index refuses a reader.
  private volatile boolean isStopped;

  /** Creates a store that takes ownership of the engine and the index. */
  public StateStore(StorageEngine engine, KeyIndex index) {
    this.engine = engine;
    this.index = index;
  }

  /** The engine; only the flusher commits to it. */
  public StorageEngine engine() {
    return engine;
  }

  /** The key index; only the apply lane writes to it. */
  public KeyIndex index() {
    return index;
  }

  /**
   * Pins the version of the key index that has the given root. Returns null if that version is too
   * old, in which case the caller retries with a newer state.
   *
   * @throws StoreException if no newer state will come
   */
  @Nullable IndexView tryKeys(IndexRoot root) {
    IndexView keys = index.tryView(root);
    if (keys == null && isStopped) {
      throw new StoreException(new Reason.Stopped());
    }
    return keys;
  }

  /**
   * Opens a view of the engine; returns null if the store is retired. The engine stays open until
   * the view is closed.
   */
  public @Nullable StorageView tryView() {
    if (!tryUse()) {
      return null;
    }
    try {
      return new CountedView(engine.view());
    } catch (RuntimeException failure) {
      release();
      throw failure;
    }
  }

  /** Keeps the engine open until {@link #release}. Returns false if the store is retired. */
  boolean tryUse() {
    while (true) {
      int now = uses.get();
      if (now == 0) {
        return false;
      }
      if (uses.compareAndSet(now, now + 1)) {
        return true;
      }
    }
  }

  /** Releases one reference to the engine. */
  void release() {
    uses.decrementAndGet();
  }

  /**
   * Retires the store, so that it accepts no new readers. The caller must first publish a state
   * that refers to another store.
   */
  @OnLane("apply")
  public void retire() {
    index.retire();
    release();
  }

  /** Refuses new reads for good, and returns whether an earlier one still runs. */
  public boolean stopReads() {
    isStopped = true;
    index.retire();
    return index.isRead();
  }

  /** Whether the store has been retired and neither its engine nor its index is in use. */
  public boolean isUnused() {
    return uses.get() == 0 && !index.isRead();
  }

  /** Closes the engine and the index. Call it only when the store is no longer in use. */
  public void close() {
    engine.close();
    index.close();
  }

  /** A view that holds a reference to the engine, and releases the reference when closed. */
  private final class CountedView implements StorageView {
    private final StorageView view;

    CountedView(StorageView view) {
      this.view = view;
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
      view.close();
      release();
    }
  }
}
