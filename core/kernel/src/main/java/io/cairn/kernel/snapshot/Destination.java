// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;

/** The operations that an {@link IncomingSnapshot} needs from the receiving member. */
@OnLane("snapshot")
interface Destination {
  EngineHome home();

  long cluster();

  /** Creates an empty key index with the member's memory limit. */
  KeyIndex newIndex();

  /** Discards an engine whose content cannot be used, and returns an empty engine. */
  StorageEngine openAnew(StorageEngine engine);

  /** Called when a transfer has ended and its snapshot was not installed. */
  void abandon(StorageEngine engine, NextEngine.Remains remains);
}
