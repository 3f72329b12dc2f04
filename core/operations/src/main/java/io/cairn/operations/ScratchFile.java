// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens temporary files for the content of a store. */
public final class ScratchFile {
  private ScratchFile() {}

  /** Opens a new file. On Unix it has no name, so even a killed process leaves nothing behind. */
  public static FileChannel open(Path directory) throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory.toAbsolutePath(), "cairn-scratch-", ""),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
