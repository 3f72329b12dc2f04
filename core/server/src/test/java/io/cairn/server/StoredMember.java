// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A copy of all files of a stopped member. A test can restore the copy after damaging the
 * originals.
 */
final class StoredMember {
  private static final byte[] ZEROS = new byte[4096];

  private sealed interface Node {}

  private record Directory() implements Node {}

  private record Link(Path target) implements Node {}

  /** Log segments are mostly zeros, which are restored as a hole. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record File(byte[] start, long size) implements Node {}

  private final Path root;
  private final Map<Path, Node> nodes = new TreeMap<>();

  /** Copies what is below {@code root}, except for the unpacked native libraries. */
  StoredMember(Path root) throws IOException {
    this.root = root;
    for (Path path : below(root)) {
      if (Files.isSymbolicLink(path)) {
        nodes.put(path, new Link(Files.readSymbolicLink(path)));
      } else {
        nodes.put(path, Files.isDirectory(path) ? new Directory() : read(path));
      }
    }
  }

  /** Replaces what is below the root by the copy. */
  void restore() throws IOException {
    for (Path path : below(root).reversed()) {
      if (!path.equals(root.resolve("data"))) {
        Files.delete(path);
      }
    }
    for (Map.Entry<Path, Node> entry : nodes.entrySet()) {
      Path path = entry.getKey();
      switch (entry.getValue()) {
        case Directory() -> Files.createDirectories(path);
        case Link(Path target) -> Files.createSymbolicLink(path, target);
        case File(byte[] start, long size) -> {
          try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.write(start);
            file.setLength(size);
          }
        }
      }
    }
  }

  /** Deletes a file, a link, or a directory with its content, if it exists. */
  static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      empty(path);
    }
    Files.deleteIfExists(path);
  }

  /** Truncates a file, or deletes the content of a directory, if it exists. */
  static void empty(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      for (Path inside : below(path.toRealPath()).reversed()) {
        Files.delete(inside);
      }
    } else if (Files.exists(path)) {
      Files.write(path, new byte[0]);
    }
  }

  private static List<Path> below(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.skip(1).filter(path -> !path.toString().contains("/data/natives")).toList();
    }
  }

  private static File read(Path path) throws IOException {
    byte[] all = Files.readAllBytes(path);
    int end = all.length;
    while (end >= ZEROS.length
        && Arrays.equals(all, end - ZEROS.length, end, ZEROS, 0, ZEROS.length)) {
      end -= ZEROS.length;
    }
    return new File(Arrays.copyOf(all, end), all.length);
  }
}
