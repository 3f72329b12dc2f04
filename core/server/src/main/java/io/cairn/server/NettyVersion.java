// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.netty.util.Version;
import java.util.Collection;
import java.util.TreeSet;

/**
 * Checks the Netty version of a program that embeds the server. Older jetcd clients and framework
 * BOMs select Netty 4.1, which lacks classes that the server uses. Without this check, the server
 * would fail with a {@link LinkageError} inside Netty.
 */
public final class NettyVersion {
  private NettyVersion() {}

  /**
   * Checks the class path.
   *
   * @throws StartFailure if a Netty artifact is too old
   */
  public static void check() throws StartFailure {
    check(
        Version.identify().values().stream()
            .map(part -> part.artifactId() + " " + part.artifactVersion())
            .toList());
  }

  /**
   * Checks a list of Netty artifacts. Each element is a name and a version, such as {@code
   * netty-common 4.2.15.Final}.
   */
  static void check(Collection<String> parts) throws StartFailure {
    TreeSet<String> old = new TreeSet<>(parts);
    old.removeIf(part -> !part.matches("\\S+ 4\\.[01]\\..*"));
    if (!old.isEmpty()) {
      throw new StartFailure(
          "the class path has "
              + String.join(", ", old)
              + ", but Cairn needs Netty 4.2 or later: import 'io.cairn:cairn-bom' before other"
              + " BOMs, and use jetcd 0.8.7 or later");
    }
  }
}
