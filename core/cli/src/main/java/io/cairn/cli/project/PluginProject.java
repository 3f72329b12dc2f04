// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import io.cairn.operations.StandardPlugin;
import io.cairn.operations.ToolException;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates the project files for a new plugin by copying and renaming an example. The build copies
 * the examples into the templates, so users start from tested code.
 */
record PluginProject(Kind kind, String name, String javaPackage) {
  /** An example project, described by its template, its class name prefix and its plugin name. */
  private record Example(String template, String classPrefix, String name) {}

  private static final Pattern DEPENDENCIES =
      Pattern.compile("(?sm)(?<=^  <dependencies>\n).*?(?=^  </dependencies>)");

  private static final String PROPERTIES =
      "    <argLine>--enable-native-access=ALL-UNNAMED</argLine>\n";

  /** With this, the storage kit keeps the files of each version, and opens them in later builds. */
  private static final String KEPT_FILES =
      """
          <argLine>--enable-native-access=ALL-UNNAMED -Dcairn.kept=${cairn.kept}</argLine>
          <!-- The storage kit writes this file once, and opens all in its directory. Commit them. -->
          <cairn.kept>src/test/kept/${project.version}.zip</cairn.kept>
      """;

  /** The word for a kind on the command line. */
  static String wordFor(Kind kind) {
    return kind == Kind.STORAGE ? "backend" : kind.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the project's files as a map from path to content. */
  Map<String, String> files(String group) throws IOException, ToolException {
    String template = example().template();
    if (StandardPlugin.find(name).filter(taken -> taken.kind() == kind).isPresent()
        || (kind == Kind.ARCHIVE && name.equals("file"))) {
      throw NewCommand.invalid(
          "Cairn already has the %s '%s'; choose another name".formatted(wordFor(kind), name));
    }
    List<String> paths = Templates.list(template + "/src");
    List<String> suffixes =
        paths.stream()
            .map(path -> path.replaceAll(".*/|\\.java$", ""))
            .filter(type -> type.startsWith(example().classPrefix()))
            .map(type -> type.substring(example().classPrefix().length()))
            .toList();
    String types = "(?=(%s)\\b)".formatted(String.join("|", suffixes));
    Map<String, String> files = new TreeMap<>();
    for (String path : paths) {
      String text = Templates.read(template + "/src/" + path).replaceFirst("^// SPDX.*\n", "");
      Matcher clash = Pattern.compile("\\b" + classPrefix() + types + "\\w+").matcher(text);
      if (!classPrefix().equals(example().classPrefix()) && clash.find()) {
        throw NewCommand.invalid(
            "the name '%s' would create the class %s, which already exists; choose another name"
                .formatted(name, clash.group()));
      }
      files.put("src/" + rename(path, types), rename(text, types));
    }
    MatchResult dependencies =
        DEPENDENCIES
            .matcher(Templates.read(template + "/pom.xml"))
            .results()
            .findFirst()
            .orElseThrow();
    String properties = kind == Kind.STORAGE ? KEPT_FILES : PROPERTIES;
    files.put(
        "pom.xml",
        Templates.pom(
            group, name, new Templates.Sections(properties, dependencies.group(), "", "drop-in")));
    return files;
  }

  private Example example() {
    return switch (kind) {
      case ARCHIVE -> new Example("sqlfile-archive", "SqlFile", "sqlfile");
      case AUTH -> new Example("auth", "Strict", "strict");
      case CONSENSUS -> new Example("solo-consensus", "Solo", "solo");
      case DECORATOR -> new Example("deflate-decorator", "Deflate", "deflate");
      case EXTENSION -> new Example("space-extension", "Space", "space");
      case INTERCEPTOR -> new Example("json-policy", "Json", "json");
      case LOGIN -> new Example("htpasswd-login", "Htpasswd", "htpasswd");
      case NETWORK -> new Example("network", "Pinned", "pinned");
      case ROUTE -> new Example("count-route", "Count", "count");
      case STORAGE -> new Example("toy-backend", "Toy", "toy");
      case TLS -> new Example("tls", "San", "san");
      case TRANSPORT -> new Example("redis-transport", "Redis", "resp");
    };
  }

  /**
   * Replaces the example's package, the prefix of its classes, and its name. The name occurs at the
   * start of strings, and in options and paths within comments.
   *
   * @param types a lookahead for the rest of the example's class names
   */
  private String rename(String text, String types) {
    String pattern =
        "com(?<separator>[./])example[./]\\w+|(?<type>\\b%s%s)|(?<=\"|--|--%s |/plugins/)%s\\b"
            .formatted(example().classPrefix(), types, wordFor(kind), example().name());
    return Pattern.compile(pattern)
        .matcher(text)
        .replaceAll(match -> {
          String separator = match.group("separator");
          return separator != null
              ? javaPackage.replace(".", separator)
              : match.group("type") != null ? classPrefix() : name;
        });
  }

  private String classPrefix() {
    return Templates.classPrefix(name);
  }
}
