// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;

/** The member for which an {@link IncomingSnapshot} is received. */
@OnLane("snapshot")
interface Destination {
  EngineHome home();

  long cluster();

  /** An empty index with the member's limit. */
  KeyIndex newIndex();

  /** Discards an engine whose content cannot be used, and returns an empty engine. */
  StorageEngine openAnew(StorageEngine engine);

  /** Called when the transfer has ended without being installed. */
  void abandon(StorageEngine engine, NextEngine.Remains remains);
}
