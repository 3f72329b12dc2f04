// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The source files, excluding build output and Git's files. */
final class SourceTree {
  private static final Set<String> NOT_OURS = Set.of("target", ".git", ".idea", "node_modules");
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private final Path root;

  SourceTree(Path root) {
    this.root = root;
  }

  /** Returns the tree that contains this test, regardless of the working directory. */
  static SourceTree ofThisBuild() {
    Path start = Path.of("").toAbsolutePath();
    for (Path at = start; at != null; at = at.getParent()) {
      if (Files.isDirectory(at.resolve(".mvn"))) {
        return new SourceTree(at);
      }
    }
    throw new IllegalStateException("no folder '.mvn' in or above '" + start + "'");
  }

  Path root() {
    return root;
  }

  /** Returns the directories of the POMs' modules that contain code, excluding the examples. */
  List<Path> modules() {
    return modulesOf(root).distinct().sorted().toList();
  }

  private Stream<Path> modulesOf(Path directory) {
    if (directory.equals(root.resolve("examples"))) {
      return Stream.empty();
    }
    String pom = read(directory.resolve("pom.xml")).replaceAll("(?s)<!--.*?-->", "");
    return pom.contains("<packaging>pom</packaging>")
        ? MODULE.matcher(pom).results().flatMap(m -> modulesOf(directory.resolve(m.group(1))))
        : Stream.of(directory);
  }

  /** All files with one of the given suffixes, sorted. */
  List<Path> filesEndingIn(String... endings) {
    List<Path> found = new ArrayList<>();
    try {
      Files.walkFileTree(
          root,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              return NOT_OURS.contains(nameOf(folder))
                  ? FileVisitResult.SKIP_SUBTREE
                  : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              if (Stream.of(endings).anyMatch(nameOf(file)::endsWith)) {
                found.add(file);
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found.stream().sorted().toList();
  }

  /** Returns the path as shown in failure messages. */
  String name(Path file) {
    return root.relativize(file).toString();
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read '" + file + "'", e);
    }
  }

  private static String nameOf(Path path) {
    Path name = path.getFileName();
    return name == null ? "" : name.toString();
  }
}
