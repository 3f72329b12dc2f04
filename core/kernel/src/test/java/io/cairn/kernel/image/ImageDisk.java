// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.virtualtime.ForwardingDisk;
import io.cairn.virtualtime.ForwardingFile;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A disk with configurable free space. It calls test hooks before each write and each sync of a new
 * file.
 */
final class ImageDisk implements ForwardingDisk {
  final VirtualDisk files;
  long freeBytes = Long.MAX_VALUE;
  boolean failsWrites;
  Runnable beforeWrite = () -> {};
  Runnable beforeSync = () -> {};

  ImageDisk(VirtualDisk files) {
    this.files = files;
  }

  @Override
  public Disk delegate() {
    return files;
  }

  @Override
  public DiskFile create(String path) throws IOException {
    DiskFile file = files.create(path);
    return new ForwardingFile() {
      @Override
      public DiskFile delegate() {
        return file;
      }

      @Override
      public void write(long at, ByteBuffer source) throws IOException {
        if (failsWrites) {
          throw new IOException("no space left on device");
        }
        beforeWrite.run();
        file.write(at, source);
      }

      @Override
      public void sync() throws IOException {
        beforeSync.run();
        file.sync();
      }
    };
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }
}
