// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import java.util.List;

/** An engine that only has a size. */
final class SizedEngine implements StorageEngine {
  StorageSize size = new StorageSize(0, 0);
  int asked;
  boolean hasFailed;

  @Override
  public StorageSize size() {
    asked++;
    if (hasFailed) {
      throw new StorageException.Refused("an earlier commit failed");
    }
    return size;
  }

  @Override
  public StorageView view() {
    throw new UnsupportedOperationException("this test must not read");
  }

  @Override
  public void commit(List<Mutation> batch) {
    throw new UnsupportedOperationException("this test must not write");
  }

  @Override
  public void barrier() {
    throw new UnsupportedOperationException("this test must not write");
  }

  @Override
  public void reclaim() {
    throw new UnsupportedOperationException("this test must not reclaim");
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
