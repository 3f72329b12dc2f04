// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import io.cairn.cli.command.ToolException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Generates the project files for a new distribution. The POM lists the chosen plugins as
 * dependencies.
 */
final class DistributionProject {
  private static final String BACKEND = "cairn-backend-";
  private static final String CONSENSUS = "cairn-consensus-";

  /** Maps the name of each built-in plugin to its Maven artifact ID. */
  static final SortedMap<String, String> PLUGINS =
      Collections.unmodifiableSortedMap(
          new TreeMap<>(
              Map.ofEntries(
                  Map.entry("grpc", "cairn-api-grpc"),
                  Map.entry("http", "cairn-api-http"),
                  Map.entry("lmdb", BACKEND + "lmdb"),
                  Map.entry("memory", BACKEND + "memory"),
                  Map.entry("postgres", CONSENSUS + "postgres"),
                  Map.entry("raft", CONSENSUS + "raft"),
                  Map.entry("rbac", "cairn-auth-rbac"),
                  Map.entry("rocksdb", BACKEND + "rocksdb"),
                  Map.entry("s3", "cairn-archive-s3"),
                  Map.entry("sqlite", BACKEND + "sqlite"),
                  Map.entry("tls", "cairn-tls"))));

  private static final String COORDINATES = "\\w[\\w.-]*:\\w[\\w.-]*:\\w[\\w.+-]*";

  private static final String PACKAGING =
      """
      <plugin>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-maven-plugin</artifactId>
        <version>${cairn.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>package</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      """
          .indent(6);

  private static final String PROPERTIES =
      """
      <!-- gz is quicker to build, and larger. none omits the archive and the start-up cache. -->
      <cairn.archive>xz</cairn.archive>
      """
          .indent(4);

  private DistributionProject() {}

  /** Returns the project's files as a map from path to content. */
  static Map<String, String> files(String name, List<String> plugins)
      throws IOException, ToolException {
    Set<String> own =
        new TreeSet<>(List.of("cairn-api-grpc", "cairn-network-grpc", "cairn-server"));
    Set<String> foreign = new TreeSet<>();
    for (String plugin : plugins) {
      String artifact = PLUGINS.get(plugin);
      if (artifact != null) {
        own.add(artifact);
      } else if (plugin.matches(COORDINATES)) {
        foreign.add(plugin);
      } else {
        throw NewCommand.invalid(
            "no plugin '%s'; the choices are %s, and GROUP:ARTIFACT:VERSION for others"
                .formatted(plugin, PLUGINS.keySet()));
      }
    }
    if (foreign.isEmpty() && own.stream().noneMatch(artifact -> artifact.startsWith(BACKEND))) {
      throw NewCommand.invalid("a distribution needs a storage backend, as in '--with sqlite'");
    }
    if (own.stream().noneMatch(artifact -> artifact.startsWith(CONSENSUS))) {
      own.add(CONSENSUS + "raft");
    }
    StringBuilder dependencies = new StringBuilder();
    own.forEach(artifact -> dependencies.append(dependency("io.cairn:" + artifact)));
    foreign.forEach(coordinates -> dependencies.append(dependency(coordinates)));
    return Map.of(
        "pom.xml",
        Templates.pom(name, PROPERTIES, dependencies.toString(), PACKAGING),
        "src/main/resources/META-INF/services/io.cairn.spi.plugin.Plugin",
        "# The classes of this project's own plugins, one per line.\n");
  }

  private static String dependency(String coordinates) {
    String[] parts = coordinates.split(":", -1);
    String version = parts.length > 2 ? "  <version>" + parts[2] + "</version>\n" : "";
    return "<dependency>\n  <groupId>%s</groupId>\n  <artifactId>%s</artifactId>\n%s</dependency>"
        .formatted(parts[0], parts[1], version)
        .indent(4);
  }
}
