// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.util.List;

/** A disk without free space, on which files can still be removed. */
public record FullDisk(Disk disk) implements Disk {
  @Override
  public DiskFile open(String path) throws IOException {
    return disk.open(path);
  }

  @Override
  public DiskFile create(String path) throws IOException {
    return disk.create(path);
  }

  @Override
  public boolean exists(String path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void remove(String path) throws IOException {
    disk.remove(path);
  }

  @Override
  public void createDirectories(String path) throws IOException {
    disk.createDirectories(path);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    disk.syncDirectory(directory);
  }

  @Override
  public long freeBytes() {
    return 0;
  }
}
