// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A line of {@code releases.txt}. Releases have names, because plain builds share one version.
 *
 * @param commit empty for the current release, because a commit cannot contain its own id
 */
public record Release(String name, String commit) {
  /** The release of this build. */
  public static Release current() {
    return listBoth().getLast();
  }

  /** The release from which a running cluster can be upgraded to this build. */
  public static Release previous() {
    return listBoth().getFirst();
  }

  /** The commit from which a numbered release was built, or {@code unknown} in a plain build. */
  public static String builtFrom() {
    return read("commit.txt").strip();
  }

  /**
   * The name and version of the custom distribution that runs, as in {@code small 1.0}. The Maven
   * plugin writes them into the package. Cairn's own server has none.
   */
  public static Optional<String> findDistribution() {
    String file = "distribution.txt";
    return Optional.ofNullable(Release.class.getResource(file)).map(_ -> read(file).strip());
  }

  private static List<Release> listBoth() {
    return read("releases.txt")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" ", 2))
        .map(words -> new Release(words[0], words.length > 1 ? words[1] : ""))
        .toList();
  }

  private static String read(String file) {
    try (InputStream in = Objects.requireNonNull(Release.class.getResourceAsStream(file), file)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + " in the jar of cairn-environment", e);
    }
  }
}
