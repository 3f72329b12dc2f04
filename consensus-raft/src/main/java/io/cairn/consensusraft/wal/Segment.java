// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open segment file of the log. */
record Segment(long sequence, String path, DiskFile file, long salt) {
  /** Fills the rest of {@code target} from the file, starting at {@code offset}. */
  void read(long offset, ByteBuffer target) throws IOException {
    long at = offset - target.position();
    while (target.hasRemaining()) {
      if (file.read(at + target.position(), target) < 0) {
        throw new WalDamagedException(path, at + target.position(), "the file ends unexpectedly");
      }
    }
  }
}
