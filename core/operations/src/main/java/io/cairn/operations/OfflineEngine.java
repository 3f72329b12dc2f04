// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import java.io.IOException;

/** Opens a storage engine outside a running member. */
public final class OfflineEngine {
  /** The directory in which engines store their native libraries. */
  public static final String NATIVES = "natives";

  private static final long ENGINE_BYTES = 64 << 20;

  private OfflineEngine() {}

  /** Opens the engine in a subdirectory of the data directory {@code disk}. */
  public static StorageEngine open(FileDisk disk, StorageBackend backend, String subdirectory)
      throws IOException {
    disk.createDirectories(NATIVES);
    return backend.open(
        new StorageOptions(
            disk.resolve(subdirectory), Tables.ALL, ENGINE_BYTES, disk.resolve(NATIVES)));
  }
}
