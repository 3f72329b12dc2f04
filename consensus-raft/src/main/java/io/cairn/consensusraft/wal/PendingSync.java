// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.DiskFile;
import java.io.IOException;

/**
 * A sync that makes a prefix of the log durable. It may run on any thread, while writes continue.
 */
public final class PendingSync {
  private final DiskFile file;
  private final Position end;

  PendingSync(DiskFile file, Position end) {
    this.file = file;
    this.end = end;
  }

  /** Syncs all data that was written before this object was created. */
  public void run() throws IOException {
    file.sync();
  }

  Position end() {
    return end;
  }
}
