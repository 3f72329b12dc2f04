// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A backend under test, and the directories that it may use. */
record Subject(StorageBackend backend, Path scratch, Path natives, boolean mayLeakFiles) {
  /** The rule of a failure that may have many causes, such as a wrong result of a read. */
  static final String ANY_RULE = "S1-S13";

  /** The memory is small, so that engines also flush between barriers. */
  static final int MEBIBYTES = 1;

  /** Work in a directory. */
  interface Work<T> {
    T in(Path directory) throws IOException;
  }

  boolean isDurable() {
    return backend.descriptor().offers(StorageBackend.DURABLE);
  }

  StorageEngine open(Path directory, int mebibytes) {
    return backend.open(
        new StorageOptions(
            directory,
            Steps.TABLES,
            (long) mebibytes << 20,
            natives,
            StorageOptions.OPEN_FILES_MIN));
  }

  /** Runs work in an empty directory with a new name, which a leaked lock cannot affect. */
  <T> T inNewDirectory(Work<T> work) {
    try {
      Path directory = Files.createTempDirectory(scratch, "engine").toRealPath();
      try (Closeable _ =
          () -> MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE)) {
        return work.in(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The files below a directory that this process has open. Only Linux lists them. */
  static List<String> openFiles(Path directory) {
    List<String> open = new ArrayList<>();
    for (File descriptor :
        Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
      try {
        Path file = Files.readSymbolicLink(descriptor.toPath());
        if (file.startsWith(directory)) {
          open.add("./" + directory.relativize(file));
        }
      } catch (IOException _) {
        // The descriptor has been closed since it was listed.
      }
    }
    return open;
  }
}
