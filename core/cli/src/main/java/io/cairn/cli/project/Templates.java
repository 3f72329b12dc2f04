// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarEntry;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The resources from which {@link NewCommand} writes projects. */
final class Templates {
  private static final String ROOT = "io/cairn/cli/templates/";

  /** The parts of a POM that depend on the kind of project. All but the goal are lines of XML. */
  record Sections(String properties, String dependencies, String compiler, String goal) {}

  private Templates() {}

  /** Returns a project's POM. */
  static String pom(String group, String name, Sections sections) throws IOException {
    return read("project.xml")
        .replace("{{group}}", group)
        .replace("{{name}}", name)
        .replace("{{version}}", "${cairn.version}")
        .replace("{{properties}}\n", sections.properties)
        .replace("{{dependencies}}\n", sections.dependencies)
        .replace("{{compiler}}\n", sections.compiler)
        .replace("{{goal}}", sections.goal);
  }

  static String read(String name) throws IOException {
    try (InputStream in = find(name).openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** Returns the paths of the files below a directory, relative to that directory. */
  static List<String> list(String directory) throws IOException {
    URL url = find(directory);
    if (url.openConnection() instanceof JarURLConnection connection) {
      String prefix = ROOT + directory + "/";
      // Leave the jar open, because the class loader also uses it.
      return connection.getJarFile().stream()
          .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(prefix))
          .map(JarEntry::getName)
          .map(name -> name.substring(prefix.length()))
          .toList();
    }
    Path root = Path.of(URI.create(url.toString()));
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).map(root::relativize).map(Path::toString).toList();
    }
  }

  private static URL find(String name) throws FileNotFoundException {
    URL url = Templates.class.getResource("/" + ROOT + name);
    if (url == null) {
      throw new FileNotFoundException("this build of cairnutl lacks the template '" + name + "'");
    }
    return url;
  }

  /** Turns the name of a project into the start of a class name. */
  static String classPrefix(String name) {
    return Pattern.compile("(?:^|-)(.)")
        .matcher(name)
        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
  }
}
