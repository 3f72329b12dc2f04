// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The complete content of a directory at one moment. */
final class DirectoryImage {
  /** An empty directory. */
  static final DirectoryImage EMPTY = new DirectoryImage(new TreeMap<>());

  private static final int READINGS_MAX = 1000;

  /** The placeholder content that identifies an entry as a subdirectory. */
  private static final byte[] DIRECTORY = new byte[0];

  /** Maps each relative path to its content. A directory sorts before the files in it. */
  private final Map<Path, byte[]> entries;

  private DirectoryImage(Map<Path, byte[]> entries) {
    this.entries = entries;
  }

  /**
   * Reads a directory that an engine's background threads may be writing to. The read is repeated
   * until two consecutive results are equal, which happens once an idle engine has finished its
   * work.
   *
   * @throws IOException if the files keep changing, or if a file cannot be read
   */
  static DirectoryImage of(Path directory) throws IOException {
    DirectoryImage last = read(directory);
    for (int readings = 1; readings < READINGS_MAX; readings++) {
      DirectoryImage next = read(directory);
      if (next.holdsTheSameAs(last)) {
        return next;
      }
      last = next;
    }
    throw new IOException(
        "the files in '%s' keep changing: they differed in each of %d reads"
            .formatted(directory, READINGS_MAX));
  }

  private static DirectoryImage read(Path directory) throws IOException {
    Map<Path, byte[]> entries = new TreeMap<>();
    for (Path path : paths(directory)) {
      try {
        entries.put(
            directory.relativize(path),
            Files.isDirectory(path) ? DIRECTORY : Files.readAllBytes(path));
      } catch (NoSuchFileException e) {
        // The file was deleted after the directory was listed. Skip the file, because the caller
        // reads the directory again until it stops changing.
      }
    }
    return new DirectoryImage(entries);
  }

  private static List<Path> paths(Path directory) throws IOException {
    while (true) {
      try (Stream<Path> walk = Files.walk(directory)) {
        return walk.filter(path -> !path.equals(directory)).sorted().toList();
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e.getCause();
        }
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // A directory is marked by the identity of that array.
  private boolean holdsTheSameAs(DirectoryImage other) {
    return entries.keySet().equals(other.entries.keySet())
        && entries.entrySet().stream()
            .allMatch(entry -> {
              byte[] there = other.entries.get(entry.getKey());
              return (entry.getValue() == DIRECTORY) == (there == DIRECTORY)
                  && Arrays.equals(entry.getValue(), there);
            });
  }

  /** Writes the content into an empty directory. */
  @SuppressWarnings("ReferenceEquality") // A directory is marked by the identity of its array.
  void writeTo(Path directory) throws IOException {
    for (Map.Entry<Path, byte[]> entry : entries.entrySet()) {
      Path path = directory.resolve(entry.getKey());
      if (entry.getValue() == DIRECTORY) {
        Files.createDirectory(path);
      } else {
        Files.write(path, entry.getValue());
      }
    }
  }
}
