// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.forwarding;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import java.util.List;

/** An engine that by default forwards every call to another engine. */
public interface ForwardingEngine extends StorageEngine {
  /** The engine to delegate to; it never changes. */
  StorageEngine delegate();

  @Override
  default StorageView view() {
    return delegate().view();
  }

  @Override
  default void commit(List<Mutation> batch) {
    delegate().commit(batch);
  }

  @Override
  default void barrier() {
    delegate().barrier();
  }

  @Override
  default StorageSize size() {
    return delegate().size();
  }

  @Override
  default void reclaim() {
    delegate().reclaim();
  }

  @Override
  default void stopReclaiming() {
    delegate().stopReclaiming();
  }

  @Override
  default void close() {
    delegate().close();
  }
}
