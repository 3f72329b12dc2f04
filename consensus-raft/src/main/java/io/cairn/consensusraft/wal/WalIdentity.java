// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.util.Optional;

/** The owner of a log. A log of another cluster, member or incarnation is refused. */
public record WalIdentity(long clusterId, long memberId, long incarnation) {
  /** Reads the owner from the first segment in {@code directory} that has an intact header. */
  public static Optional<WalIdentity> find(Disk disk, String directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (name.endsWith(WalFormat.SUFFIX)) {
        String path = directory + "/" + name;
        try (DiskFile file = disk.open(path)) {
          SegmentHeader header = SegmentHeader.read(new Segment(0, path, file, 0));
          if (header != null) {
            return Optional.of(header.identity());
          }
        }
      }
    }
    return Optional.empty();
  }
}
