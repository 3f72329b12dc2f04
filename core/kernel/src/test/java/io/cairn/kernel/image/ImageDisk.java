// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A disk with configurable free space. It calls test hooks before each write and each sync of a new
 * file.
 */
final class ImageDisk implements Disk {
  final VirtualDisk files;
  long freeBytes = Long.MAX_VALUE;
  boolean failsWrites;
  Runnable beforeWrite = () -> {};
  Runnable beforeSync = () -> {};

  ImageDisk(VirtualDisk files) {
    this.files = files;
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return files.open(path);
  }

  @Override
  public DiskFile create(String path) throws IOException {
    DiskFile file = files.create(path);
    return new DiskFile() {
      @Override
      public int read(long at, ByteBuffer target) throws IOException {
        return file.read(at, target);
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
      public void truncate(long size) throws IOException {
        file.truncate(size);
      }

      @Override
      public void sync() throws IOException {
        beforeSync.run();
        file.sync();
      }

      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public boolean exists(String path) {
    return files.exists(path);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    files.rename(from, to);
  }

  @Override
  public void remove(String path) {
    files.remove(path);
  }

  @Override
  public void createDirectories(String path) {
    files.createDirectories(path);
  }

  @Override
  public List<String> list(String directory) {
    return files.list(directory);
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    files.syncDirectory(directory);
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }
}
