// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import io.cairn.operations.StandardPlugin;
import io.cairn.operations.ToolException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Generates the project files for a new distribution. The POM lists the chosen plugins as
 * dependencies.
 */
final class DistributionProject {
  private static final String BACKEND = "cairn-backend-";
  private static final String CONSENSUS = "cairn-consensus-";

  private static final String COORDINATES = "\\w[\\w.-]*:\\w[\\w.-]*:\\w[\\w.+-]*";

  private static final String PROPERTIES =
      """
      <!-- gz is quicker to build, and larger. none omits the archive and the start-up cache. -->
      <cairn.archive>xz</cairn.archive>
      <!-- Each plugin from another project gets a class loader and libraries of its own. -->
      <cairn.isolatePlugins>true</cairn.isolatePlugins>
      """
          .indent(4);

  private DistributionProject() {}

  /** Returns the project's files as a map from path to content. */
  static Map<String, String> files(String group, String name, List<String> plugins)
      throws IOException, ToolException {
    Set<String> own =
        new TreeSet<>(List.of("cairn-api-grpc", "cairn-network-grpc", "cairn-server"));
    Set<String> foreign = new TreeSet<>();
    for (String plugin : plugins) {
      Optional<StandardPlugin> standard = StandardPlugin.find(plugin);
      if (standard.isPresent()) {
        own.add(standard.get().artifact());
      } else if (plugin.matches(COORDINATES)) {
        foreign.add(plugin);
      } else {
        throw NewCommand.invalid(
            "no plugin '%s'; the choices are %s, and GROUP:ARTIFACT:VERSION for others"
                .formatted(plugin, StandardPlugin.names()));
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
        Templates.pom(group, name, PROPERTIES, dependencies.toString(), "package"),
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
