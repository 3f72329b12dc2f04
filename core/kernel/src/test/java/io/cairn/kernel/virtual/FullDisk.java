// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.environment.Disk;
import io.cairn.virtualtime.ForwardingDisk;

/** A disk without free space, on which files can still be removed. */
public record FullDisk(Disk delegate) implements ForwardingDisk {
  @Override
  public long freeBytes() {
    return 0;
  }
}
