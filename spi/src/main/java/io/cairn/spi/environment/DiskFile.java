// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file (X5). One thread at a time writes and syncs; reads may run concurrently. */
@ThreadSafe
public interface DiskFile extends AutoCloseable {
  /**
   * Reads into the remaining space of {@code target} starting at file offset {@code at}.
   *
   * @return the number of bytes read, or -1 beyond the end of the file. A short read occurs only at
   *     the end of the file
   */
  int read(long at, ByteBuffer target) throws IOException;

  /**
   * Writes all remaining bytes of {@code source} at file offset {@code at}, growing the file if
   * necessary.
   */
  void write(long at, ByteBuffer source) throws IOException;

  /** Truncates or extends the file to {@code size} bytes. */
  void truncate(long size) throws IOException;

  /**
   * Makes all content written so far durable. After a failure, the data may be lost even if a later
   * sync succeeds (X5).
   */
  void sync() throws IOException;

  /** The size in bytes. */
  long size() throws IOException;

  @Override
  void close() throws IOException;
}
