// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.internal;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Temporary directories, which are deleted with their content when the JVM exits. */
public final class Scratch {
  private Scratch() {}

  /** Creates a temporary directory inside {@code java.io.tmpdir}. */
  public static Path create(String prefix) {
    return createIn(Path.of(System.getProperty("java.io.tmpdir")), prefix);
  }

  /** Creates a temporary directory inside the directory {@code place}. */
  public static Path createIn(Path place, String prefix) {
    try {
      Path created = Files.createTempDirectory(place, prefix);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(created)));
      return created;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a directory recursively. The directory must not be in use. */
  public static void delete(Path directory) {
    try {
      Files.walkFileTree(directory, new Deletion());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies a directory, whose engine may remove files meanwhile. Returns the copy. */
  public static Path copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (File file : Objects.requireNonNullElse(from.toFile().listFiles(), new File[0])) {
      Path target = to.resolve(file.getName());
      try {
        var _ =
            file.isDirectory() ? copy(file.toPath(), target) : Files.copy(file.toPath(), target);
      } catch (NoSuchFileException _) {
        // The file has been removed since it was listed.
      }
    }
    return to;
  }

  /** The size of each file below a directory. An engine may change the files meanwhile. */
  public static Map<Path, Long> fileSizes(Path directory) {
    Map<Path, Long> sizes = new TreeMap<>();
    for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
      sizes.putAll(
          file.isDirectory() ? fileSizes(file.toPath()) : Map.of(file.toPath(), file.length()));
    }
    return sizes;
  }

  /** The sum of {@link #fileSizes}. */
  public static long bytesIn(Path directory) {
    return fileSizes(directory).values().stream().mapToLong(size -> size).sum();
  }

  private static final class Deletion extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.delete(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException e)
        throws IOException {
      Files.delete(visited);
      return FileVisitResult.CONTINUE;
    }
  }
}
