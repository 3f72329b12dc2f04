// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that by default forwards every call to another file. */
public interface ForwardingFile extends DiskFile {
  /** The file to delegate to; it never changes. */
  DiskFile delegate();

  @Override
  default int read(long at, ByteBuffer target) throws IOException {
    return delegate().read(at, target);
  }

  @Override
  default void write(long at, ByteBuffer source) throws IOException {
    delegate().write(at, source);
  }

  @Override
  default void truncate(long size) throws IOException {
    delegate().truncate(size);
  }

  @Override
  default void sync() throws IOException {
    delegate().sync();
  }

  @Override
  default long size() throws IOException {
    return delegate().size();
  }

  @Override
  default void close() throws IOException {
    delegate().close();
  }
}
