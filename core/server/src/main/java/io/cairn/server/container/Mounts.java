// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file systems of a container. All paths that this class returns are free of symbolic links.
 *
 * @param root the container's root directory
 * @param all the mounts, except that of {@code root}
 */
record Mounts(Path root, List<Mount> all) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /**
   * One mount.
   *
   * @param origin its path within the file system that it comes from
   */
  record Mount(Path point, String origin, boolean isWritable) {
    /** Engines name the volume that they create for an image's VOLUME with 64 random digits. */
    boolean isAnonymous() {
      return origin.matches(".*/[^/]{64}(/_data)?");
    }

    boolean isNamedVolume() {
      return origin.endsWith("/_data") && !isAnonymous();
    }
  }

  /** Reads the table that proc_pid_mountinfo(5) describes. */
  static Mounts read(Path root) throws IOException {
    // A path need not be valid UTF-8, which Files.readString would demand.
    String table = new String(Files.readAllBytes(root.resolve("proc/self/mountinfo")), UTF_8);
    return new Mounts(
        root,
        table
            .lines()
            .map(line -> line.split(" ", -1))
            .map(fields ->
                new Mount(
                    Path.of(root + unescape(fields[4])), fields[3], fields[5].startsWith("rw")))
            .filter(mount -> !mount.point().equals(root))
            .toList());
  }

  private static String unescape(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(code ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }

  /** Resolves the links in the part of an absolute path that exists. */
  static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : real(parent).resolve(path.getFileName()).normalize();
    }
  }

  Path path(String absolute) {
    return real(Path.of(root + absolute));
  }

  boolean has(String point) {
    return all.stream().map(Mount::point).anyMatch(path(point)::equals);
  }

  /** Finds the innermost mount that holds a path. Of two at one point, the later one counts. */
  Optional<Mount> findHolder(Path path) {
    Path real = real(path);
    return all.stream()
        .filter(mount -> real.startsWith(mount.point()))
        .reduce((first, next) -> next.point().startsWith(first.point()) ? next : first);
  }
}
