// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.util.List;

/** A disk that by default forwards every call to another disk. */
public interface ForwardingDisk extends Disk {
  /** The disk to delegate to; it never changes. */
  Disk delegate();

  @Override
  default DiskFile open(String path) throws IOException {
    return delegate().open(path);
  }

  @Override
  default DiskFile create(String path) throws IOException {
    return delegate().create(path);
  }

  @Override
  default boolean exists(String path) throws IOException {
    return delegate().exists(path);
  }

  @Override
  default void rename(String from, String to) throws IOException {
    delegate().rename(from, to);
  }

  @Override
  default void remove(String path) throws IOException {
    delegate().remove(path);
  }

  @Override
  default void createDirectories(String path) throws IOException {
    delegate().createDirectories(path);
  }

  @Override
  default List<String> list(String directory) throws IOException {
    return delegate().list(directory);
  }

  @Override
  default void syncDirectory(String directory) throws IOException {
    delegate().syncDirectory(directory);
  }

  @Override
  default long freeBytes() throws IOException {
    return delegate().freeBytes();
  }
}
