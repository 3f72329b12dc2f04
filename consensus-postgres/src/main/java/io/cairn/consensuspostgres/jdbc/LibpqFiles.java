// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.internal.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads libpq's files. The driver's readers are not used, because they ignore {@code
 * HOME} and {@code passfile}, and drop the parameters of a service that the driver does not know.
 */
final class LibpqFiles {
  private static final Pattern PASSWORD_FIELD =
      Pattern.compile("\\G((?:[^:\\\\]|\\\\.?)*+)(?::|$)");

  private final Map<String, String> environment;
  private final Path home;

  LibpqFiles(Map<String, String> environment) {
    this.environment = environment;
    home = variable("HOME").orElseGet(() -> Path.of(System.getProperty("user.home")));
  }

  /** Returns the path of a file in {@code ~/.postgresql}, if the file exists. */
  Optional<String> findTlsFile(String name) {
    // The driver looks in the account's home directory, which can differ from HOME.
    return Stream.of(home, Path.of(System.getProperty("user.home")))
        .map(directory -> directory.resolve(".postgresql", name))
        .filter(Files::exists)
        .map(Path::toString)
        .findFirst();
  }

  /** Returns the parameters of a service, from the first connection service file that has it. */
  Map<String, String> service(String name) {
    List<Path> files = new ArrayList<>();
    files.add(variable("PGSERVICEFILE").orElse(home.resolve(".pg_service.conf")));
    variable("PGSYSCONFDIR")
        .ifPresent(directory -> files.add(directory.resolve("pg_service.conf")));
    for (Path file : files) {
      List<String> lines = lines(file).stream().map(String::strip).toList();
      int heading = lines.indexOf("[" + name + "]");
      if (heading >= 0) {
        return section(file, lines, heading + 1);
      }
    }
    throw new IllegalArgumentException(
        "the service that the URL or PGSERVICE names is not defined in a readable file among "
            + files
            + "; set PGSERVICEFILE or PGSYSCONFDIR");
  }

  private static Map<String, String> section(Path file, List<String> lines, int start) {
    Map<String, String> parameters = new TreeMap<>();
    for (int i = start; i < lines.size() && !lines.get(i).startsWith("["); i++) {
      if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
        continue;
      }
      String[] pair = lines.get(i).split("=", 2);
      if (pair.length < 2 || pair[0].equals("service") || Parameter.find(pair[0]).isEmpty()) {
        throw new IllegalArgumentException(
            "line %d of the service file '%s' does not set a connection parameter as name=value"
                .formatted(i + 1, file));
      }
      parameters.putIfAbsent(pair[0], pair[1]);
    }
    return parameters;
  }

  /**
   * Returns the password from the first matching line of a password file.
   *
   * @param file the file, or null for {@code ~/.pgpass}
   * @param wanted the host, the port, the database and the user
   */
  Optional<String> findPassword(@Nullable String file, List<String> wanted) {
    return lines(file == null ? home.resolve(".pgpass") : Path.of(file)).stream()
        .map(line -> PASSWORD_FIELD.matcher(line).results().map(field -> field.group(1)).toList())
        .filter(fields -> fields.size() > wanted.size() && matches(fields, wanted))
        .map(fields -> unescape(fields.get(wanted.size())))
        .findFirst();
  }

  private static boolean matches(List<String> fields, List<String> wanted) {
    return IntStream.range(0, wanted.size())
        .allMatch(i -> fields.get(i).equals("*") || unescape(fields.get(i)).equals(wanted.get(i)));
  }

  private static String unescape(String field) {
    return field.replaceAll("\\\\(.)", "$1");
  }

  private Optional<Path> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(text -> !text.isEmpty()).map(Path::of);
  }

  private static List<String> lines(Path file) {
    try {
      return SecretFile.read(file).text().lines().toList();
    } catch (IOException _) {
      return List.of(); // The files are optional. The missing password or service is reported.
    }
  }
}
