// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import io.cairn.operations.StandardPlugin;
import io.cairn.operations.ToolException;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates a new distribution: a Dagger component that lists the modules of the chosen plugins,
 * and a POM that depends on them.
 *
 * @param chosen the names of Cairn's plugins, and the coordinates of others
 */
record DistributionProject(String name, String javaPackage, List<String> chosen) {
  private static final String COORDINATES = "\\w[\\w.-]*:\\w[\\w.-]*:\\w[\\w.+-]*";

  /** The kinds of which a member runs one, as its options say. */
  private static final Set<Kind> CHOICES = Set.of(Kind.STORAGE, Kind.CONSENSUS, Kind.TRANSPORT);

  private static final String PROPERTIES =
      """
      <!-- gz is quicker to build, and larger. none omits the archive and the start-up cache. -->
      <cairn.archive>xz</cairn.archive>
      <!-- A plugin that the project's code does not name gets a class loader and libraries of its own. -->
      <cairn.isolatePlugins>true</cairn.isolatePlugins>
      """
          .indent(4);

  private static final String COMPILER =
      """
      <configuration>
        <annotationProcessorPaths>
          <path>
            <groupId>com.google.dagger</groupId>
            <artifactId>dagger-compiler</artifactId>
          </path>
        </annotationProcessorPaths>
      </configuration>
      """
          .indent(8);

  /** Returns the project's files as a map from path to content. */
  Map<String, String> files(String group) throws IOException, ToolException {
    check();
    String type = Templates.classPrefix(name) + "Distribution";
    List<String> artifacts =
        standard().stream().map(each -> "io.cairn:" + each.artifact()).toList();
    String dependencies =
        sorted(artifacts, DistributionProject::dependency)
            + sorted(foreign(), DistributionProject::dependency);
    return Map.of(
        "pom.xml",
        Templates.pom(
            group, name, new Templates.Sections(PROPERTIES, dependencies, COMPILER, "package")),
        "src/main/java/%s/%s.java".formatted(javaPackage.replace('.', '/'), type),
        component(type),
        "src/main/resources/META-INF/services/io.cairn.distribution.Distribution",
        javaPackage + "." + type + "\n");
  }

  private void check() throws ToolException {
    if (name.equals("cairn")) {
      throw NewCommand.invalid("'cairn' is the default distribution; choose another name");
    }
    for (String plugin : foreign()) {
      if (!plugin.matches(COORDINATES)) {
        throw NewCommand.invalid(
            "no plugin '%s'; the choices are %s, and GROUP:ARTIFACT:VERSION for others"
                .formatted(plugin, StandardPlugin.names()));
      }
    }
    if (foreign().isEmpty() && !hasChosen(Kind.STORAGE)) {
      throw NewCommand.invalid("a distribution needs a storage backend, as in '--with sqlite'");
    }
  }

  private List<String> foreign() {
    return chosen.stream().filter(each -> StandardPlugin.find(each).isEmpty()).toList();
  }

  /** Cairn's plugins: the chosen ones, and those that every server needs. */
  private List<StandardPlugin> standard() {
    return StandardPlugin.ALL.stream()
        .filter(each ->
            chosen.contains(each.name())
                || switch (each.name()) {
                  case "drop-ins", "peer-grpc" -> true;
                  case "grpc", "raft" -> !hasChosen(each.kind());
                  default -> false;
                })
        .toList();
  }

  private boolean hasChosen(Kind kind) {
    return StandardPlugin.ALL.stream()
        .anyMatch(each -> each.kind() == kind && chosen.contains(each.name()));
  }

  private String component(String type) throws IOException {
    List<String> imports =
        Stream.concat(
                standard().stream().map(StandardPlugin::module),
                Stream.of("io.cairn.distribution.Distribution", "io.cairn.spi.plugin.Plugin"))
            .toList();
    List<String> modules = standard().stream().map(StandardPlugin::moduleName).toList();
    // The kind of a foreign plugin is unknown here, so each may be a default.
    String defaults =
        chosen.stream()
            .filter(each ->
                StandardPlugin.find(each).map(own -> CHOICES.contains(own.kind())).orElse(true))
            .map(each -> '"' + each.replaceAll("^[^:]*:|:.*", "") + '"')
            .distinct()
            .collect(Collectors.joining(", "));
    return Templates.read("Distribution.java.txt")
        .replace("{{package}}", javaPackage)
        .replace("{{class}}", type)
        .replace("{{imports}}\n", sorted(imports, each -> "import " + each + ";\n"))
        .replace("{{modules}}\n", sorted(modules, each -> (each + ".class,").indent(8)))
        .replace("{{defaults}}", defaults);
  }

  private static String sorted(Collection<String> items, Function<String, String> lines) {
    return items.stream().distinct().sorted().map(lines).collect(Collectors.joining());
  }

  private static String dependency(String coordinates) {
    String[] parts = coordinates.split(":", -1);
    String version = parts.length > 2 ? "  <version>" + parts[2] + "</version>\n" : "";
    return "<dependency>\n  <groupId>%s</groupId>\n  <artifactId>%s</artifactId>\n%s</dependency>"
        .formatted(parts[0], parts[1], version)
        .indent(4);
  }
}
