// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the native code of a distribution needs of the system. That depends on the JDK: Temurin runs
 * nearly anywhere, but the JDK of a Linux distribution needs that distribution's libraries.
 *
 * @param glibcMinor the second number of the oldest sufficient glibc
 */
record SystemLibraries(int glibcMinor, boolean needsZlib) {
  /** Debian 10 and RHEL 8, the oldest supported systems. */
  private static final SystemLibraries PORTABLE = new SystemLibraries(28, false);

  private static final Pattern GLIBC = Pattern.compile("\0GLIBC_2\\.(\\d+)");

  /** Searches the string tables of the ELF files, which works for any architecture. */
  static SystemLibraries of(Path home) throws IOException {
    List<Path> files = new ArrayList<>(FileTrees.list(home.resolve("runtime")));
    files.addAll(FileTrees.list(home.resolve("lib")));
    int glibcMinor = PORTABLE.glibcMinor;
    boolean needsZlib = false;
    for (Path file : files) {
      if (file.toString().endsWith(".so") || file.endsWith("bin/java")) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        glibcMinor =
            GLIBC
                .matcher(content)
                .results()
                .mapToInt(version -> Integer.parseInt(version.group(1)))
                .reduce(glibcMinor, Math::max);
        needsZlib |= content.contains("\0libz.so.1\0");
      }
    }
    return new SystemLibraries(glibcMinor, needsZlib);
  }

  String describe() {
    return "This distribution needs glibc 2.%s or later%s and the C++ library"
        .formatted(glibcMinor, needsZlib ? ", zlib" : "");
  }

  Optional<String> findWarning() {
    return equals(PORTABLE)
        ? Optional.empty()
        : Optional.of(
            describe() + "; for older systems, build it with a portable JDK such as Temurin");
  }

  /** {@code build-package} copies the last line into the Debian package. */
  void write(Path file) throws IOException {
    Files.writeString(
        file,
        "%s.\n\nDepends: libc6 (>= 2.%s), libgcc-s1 | libgcc1, libstdc++6%s\n"
            .formatted(describe(), glibcMinor, needsZlib ? ", zlib1g" : ""));
  }
}
