// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Temporary directories, which are deleted with their content when the JVM exits. */
public final class TemporaryFolders {
  private TemporaryFolders() {}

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
