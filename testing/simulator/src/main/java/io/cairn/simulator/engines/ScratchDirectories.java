// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.conformancetests.TemporaryFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Temporary directories for engines. Any that remain are deleted when the JVM exits. The
 * directories are created on an in-memory file system if it has enough space, and otherwise under
 * {@code java.io.tmpdir}. A real disk is slower and has no benefit, because simulated power
 * failures do not affect these directories.
 */
final class ScratchDirectories {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long AMPLE_BYTES = 1L << 30;

  private static final Path ROOT = root();

  private ScratchDirectories() {}

  /** Creates an empty directory. */
  static Path create() throws IOException {
    return Files.createTempDirectory(ROOT, "engine");
  }

  private static Path root() {
    String prefix = "cairn-simulation";
    try {
      return isAmple(MEMORY)
          ? TemporaryFolders.createIn(MEMORY, prefix)
          : TemporaryFolders.create(prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isAmple(Path place) throws IOException {
    return Files.isDirectory(place)
        && Files.isWritable(place)
        && place.toFile().getUsableSpace() >= AMPLE_BYTES;
  }
}
