// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delegates to the engine of the currently published state. It is used to open views, query sizes
 * and reclaim space; only the flusher commits. A view stays bound to the engine that opened it.
 */
@ThreadSafe
public final class PublishedEngine implements StorageEngine {
  private final StatePublisher statePublisher;

  /** Creates a proxy that always delegates to the engine of the latest published state. */
  public PublishedEngine(StatePublisher statePublisher) {
    this.statePublisher = statePublisher;
  }

  @Override
  public StorageView view() {
    while (true) {
      @Nullable StorageView view = statePublisher.state().store().tryView();
      if (view != null) {
        return view;
      }
    }
  }

  @Override
  public StorageSize size() {
    StateStore store = use();
    try {
      return store.engine().size();
    } finally {
      store.release();
    }
  }

  @Override
  public void reclaim() {
    StateStore store = use();
    try {
      store.engine().reclaim();
    } finally {
      store.release();
    }
  }

  @Override
  public void stopReclaiming() {
    statePublisher.state().store().engine().stopReclaiming();
  }

  private StateStore use() {
    while (true) {
      StateStore store = statePublisher.state().store();
      if (store.tryUse()) {
        return store;
      }
    }
  }

  @Override
  public void commit(List<Mutation> batch) {
    throw new InvariantViolation("a commit was attempted outside the flush lane");
  }

  @Override
  public void barrier() {
    throw new InvariantViolation("a barrier was attempted outside the flush lane");
  }

  @Override
  public void close() {
    throw new InvariantViolation("a published engine must be closed through its store");
  }
}
