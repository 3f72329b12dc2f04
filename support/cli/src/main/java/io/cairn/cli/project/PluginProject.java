// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import io.cairn.cli.command.ToolException;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Generates the project files for a new plugin by copying and renaming an example. The build copies
 * the examples into the templates, so users start from tested code.
 */
final class PluginProject {
  /** An example project, described by its class name prefix and its plugin name. */
  private record Example(String classPrefix, String name) {}

  private static final Map<String, Example> EXAMPLES =
      Map.of(
          "backend", new Example("Toy", "toy"),
          "consensus", new Example("Solo", "solo"),
          "login", new Example("Htpasswd", "htpasswd"),
          "transport", new Example("Redis", "resp"));

  private static final Pattern DEPENDENCIES =
      Pattern.compile("(?s)(?<=<dependencies>\n).*(?=  </dependencies>)");
  private static final String PROPERTIES =
      "    <argLine>--enable-native-access=ALL-UNNAMED</argLine>\n";

  private PluginProject() {}

  /** Returns the project's files as a map from path to content. */
  static Map<String, String> files(String kind, String name) throws IOException, ToolException {
    Map<String, String> files = new TreeMap<>();
    StringBuilder original = new StringBuilder();
    for (String path : Templates.list(kind + "/src")) {
      String text = Templates.read(kind + "/src/" + path).replaceFirst("^// SPDX.*\n", "");
      files.put("src/" + rename(path, kind, name), rename(text, kind, name));
      original.append(rename(text, kind, "_"));
    }
    for (String path : files.keySet()) {
      String type = path.replaceAll(".*/|\\.java$", "");
      if (type.startsWith(capitalized(name))
          && Pattern.compile("\\b" + type + "\\b").matcher(original).find()) {
        throw NewCommand.invalid(
            "the name '%s' would create the class %s, which already exists; choose another name"
                .formatted(name, type));
      }
    }
    MatchResult dependencies =
        DEPENDENCIES.matcher(Templates.read(kind + "/pom.xml")).results().findFirst().orElseThrow();
    files.put("pom.xml", Templates.pom(name, PROPERTIES, dependencies.group(), ""));
    return files;
  }

  /**
   * Replaces the example's name with {@code name}. The name occurs in the package name, in class
   * names, at the start of strings, and in command-line options within comments.
   */
  private static String rename(String text, String kind, String name) {
    Example old = Objects.requireNonNull(EXAMPLES.get(kind));
    String pattern =
        "(?<package>(?<=com[./]example[./])\\w+)|(?<type>\\b%s(?=[A-Z]))|(?<=\"|--|--%s )%s\\b"
            .formatted(old.classPrefix(), kind, old.name());
    return Pattern.compile(pattern)
        .matcher(text)
        .replaceAll(match ->
            match.group("package") != null
                ? name.replace("-", "") + kind
                : match.group("type") != null ? capitalized(name) : name);
  }

  private static String capitalized(String name) {
    return Pattern.compile("(?:^|-)(.)")
        .matcher(name)
        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
  }
}
