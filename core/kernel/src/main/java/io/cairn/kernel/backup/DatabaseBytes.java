// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Provides read access to an immutable file. */
@OnLane("caller")
public interface DatabaseBytes {
  /** The size of the file. */
  long size() throws IOException;

  /**
   * Fills {@code target} with the bytes that start at offset {@code at}. The whole range must be
   * within the file.
   *
   * @throws IOException if the bytes cannot be read, or the file has become shorter
   */
  void read(long at, ByteBuffer target) throws IOException;
}
