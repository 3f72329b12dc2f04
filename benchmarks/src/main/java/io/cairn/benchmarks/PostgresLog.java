// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The PostgreSQL database used by a benchmarked server that runs with {@code --consensus postgres}.
 * Each server gets its own schema. This class needs the programs {@code psql} and {@code pgbench}.
 */
record PostgresLog(String url) {
  private static final String URL_FLAG = "--postgres-url";
  private static final Pattern RATE = Pattern.compile("tps = (\\d+)");

  /** The duration of a pgbench run, including the time to open its connections. */
  private static final int PGBENCH_SECONDS = 6;

  /** Returns the database specified in the contender's flags, if any. */
  static Optional<PostgresLog> of(Contender contender) {
    int at = contender.arguments().indexOf(URL_FLAG);
    return at < 0
        ? Optional.empty()
        : Optional.of(new PostgresLog(contender.arguments().get(at + 1)));
  }

  /** Returns the contender, configured to keep its log in this database. */
  Contender under(Contender cairn) {
    return cairn.with("--consensus", "postgres", URL_FLAG, url);
  }

  /**
   * Returns a server's schema name, which is derived from the name of the server's temporary
   * directory.
   */
  static String schemaOf(Path directory) {
    return "comparison_" + String.valueOf(directory.getFileName()).replaceAll("\\D", "");
  }

  void drop(String schema) throws IOException {
    execute("DROP SCHEMA IF EXISTS " + schema + " CASCADE");
  }

  /**
   * Measures how many single-row commits the database completes per second. A design that commits
   * each write separately cannot exceed this rate.
   */
  String singleRowCommits() throws IOException {
    String schema = "comparison_" + ProcessHandle.current().pid();
    execute("CREATE SCHEMA " + schema + " CREATE TABLE kv (id bigserial PRIMARY KEY, value text)");
    try {
      String insert = "INSERT INTO " + schema + ".kv (value) VALUES (repeat('x', 256));\n";
      List<String> rates = new ArrayList<>();
      for (int clients : List.of(1, 64)) {
        String output =
            Subprocess.run(
                insert,
                "pgbench",
                "-n",
                "-Mprepared",
                "-f-",
                "-c" + clients,
                "-T" + PGBENCH_SECONDS,
                url);
        Matcher rate = RATE.matcher(output);
        if (!rate.find()) {
          throw new IOException("pgbench reported no rate: " + output);
        }
        rates.add(rate.group(1) + "/s with " + clients + " in flight");
      }
      return String.join(", ", rates);
    } finally {
      drop(schema);
    }
  }

  private void execute(String statement) throws IOException {
    var _ = Subprocess.run("", "psql", "-X", "-w", "-c", statement, url);
  }
}
