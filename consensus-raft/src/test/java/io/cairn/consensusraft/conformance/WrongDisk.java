// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.conformance;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.virtualtime.ForwardingDisk;
import io.cairn.virtualtime.ForwardingFile;
import java.io.IOException;

/** A disk that ignores syncs. */
record WrongDisk(Flaw flaw, Disk delegate) implements ForwardingDisk {
  /** A dummy directory. Syncing it has no effect, but still fails when the disk's syncs fail. */
  private static final String NOWHERE = "nowhere";

  @Override
  public DiskFile open(String path) throws IOException {
    return new WrongFile(flaw, delegate, delegate.open(path));
  }

  @Override
  public DiskFile create(String path) throws IOException {
    return new WrongFile(flaw, delegate, delegate.create(path));
  }

  private record WrongFile(Flaw flaw, Disk disk, DiskFile delegate) implements ForwardingFile {
    @Override
    public void sync() throws IOException {
      if (flaw == Flaw.C1_NEVER_SYNCS) {
        disk.syncDirectory(NOWHERE);
        return;
      }
      try {
        delegate.sync();
      } catch (IOException e) {
        if (flaw != Flaw.C11_BELIEVES_FAILED_SYNCS) {
          throw e;
        }
      }
    }
  }
}
