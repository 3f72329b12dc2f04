// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Compiles plugins and libraries into jars below {@link #plugins}. */
record TestJars(Path scratch) {
  private static final String IMPORTS =
      """
      import module java.base;
      import io.cairn.spi.auth.*;
      import io.cairn.spi.environment.*;
      import io.cairn.spi.metrics.*;
      import io.cairn.spi.plugin.*;
      import io.cairn.spi.route.*;
      import io.cairn.spi.store.*;
      """;

  Path plugins() {
    return scratch.resolve("plugins");
  }

  /** Returns the source of a plugin, whose class has the plugin's name. */
  static String plugin(String name, PluginDescriptor.Kind kind, String interfaces, String members) {
    return """
    public class %s implements %s {
      public PluginDescriptor descriptor() {
        return PluginDescriptor.of("%1$s", PluginDescriptor.Kind.%s, 1, "");
      }
      %s
    }
    """
        .formatted(name, interfaces, kind, members);
  }

  /** Writes a jar that lists its plugins. The sources may use the classes of earlier jars. */
  Path write(String name, String... sources) throws IOException {
    Path classes = Files.createTempDirectory(scratch, "classes");
    StringJoiner classPath = new StringJoiner(File.pathSeparator);
    classPath.add(locationOf(Plugin.class).toString());
    try (Stream<Path> earlier = Files.list(scratch)) {
      earlier.forEach(each -> classPath.add(each.toString()));
    }
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-implicit:none",
                "-d",
                classes.toString(),
                "-cp",
                classPath.toString()));
    for (String source : sources) {
      String type = source.split(" ", -1)[2];
      arguments.add(
          Files.writeString(classes.resolve(type + ".java"), IMPORTS + source).toString());
      if (source.contains("descriptor()")) {
        Path services = Files.createDirectories(classes.resolve(PluginLoader.SERVICES));
        Files.writeString(services.resolve(Plugin.class.getName()), type);
      }
    }
    run("javac", arguments.toArray(String[]::new));
    Path jar = plugins().resolve(name);
    Files.createDirectories(jar.getParent());
    run("jar", "cf", jar.toString(), "-C", classes.toString(), ".");
    return jar;
  }

  static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  private static void run(String tool, String... arguments) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments))
        .as(said::toString)
        .isZero();
  }
}
