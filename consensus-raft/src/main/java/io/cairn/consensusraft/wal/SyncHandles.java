// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a separate file handle for each sync that may be in flight.
 *
 * <p>Linux reports a failed write-back only once per handle. A handle that is opened after the
 * first report does not see the failure at all. If concurrent syncs shared a handle, one sync could
 * receive the error while another reported success for the lost data. All handles of a segment are
 * therefore opened before any of them is used.
 *
 * <p>An idle slot keeps its handle. Each slot can therefore hold one deleted segment open. The
 * segment's disk space stays allocated until the slot is used again.
 */
@OnLane("log")
final class SyncHandles implements AutoCloseable {
  private final Disk disk;

  /**
   * The file handle that each sync slot used last. A sync on that handle may still be in flight.
   */
  private final @Nullable DiskFile[] used = new DiskFile[Wal.SYNCS_MAX];

  /** The current segment's file handles that have not been used yet, indexed by sync slot. */
  private final @Nullable DiskFile[] fresh = new DiskFile[Wal.SYNCS_MAX];

  private long sequence = -1;

  SyncHandles(Disk disk) {
    this.disk = disk;
  }

  /** Returns the slot's handle for {@code segment}. The slot must have no sync in flight. */
  DiskFile of(Segment segment, int slot) throws IOException {
    if (segment.sequence() != sequence) {
      sequence = segment.sequence();
      for (int i = 0; i < fresh.length; i++) {
        close(fresh, i);
        fresh[i] = disk.open(segment.path());
      }
    }
    if (fresh[slot] != null) {
      close(used, slot);
      used[slot] = fresh[slot];
      fresh[slot] = null;
    }
    return Objects.requireNonNull(used[slot]);
  }

  @Override
  public void close() throws IOException {
    for (int i = 0; i < used.length; i++) {
      close(used, i);
      close(fresh, i);
    }
  }

  private static void close(@Nullable DiskFile[] files, int slot) throws IOException {
    DiskFile file = files[slot];
    files[slot] = null;
    if (file != null) {
      file.close();
    }
  }
}
