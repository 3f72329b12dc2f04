// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import static io.cairn.benchmarks.program.Program.atLeast;
import static io.cairn.benchmarks.program.Program.within;

import io.cairn.benchmarks.Trial.Settings;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.program.Program;
import io.cairn.benchmarks.program.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Parses the command-line options for {@link Comparison} and prints the report. */
@Command(
    name = "compare",
    description = "Measures Cairn and etcd side by side.",
    sortOptions = false,
    abbreviateSynopsis = true,
    footer = {
      "%nUsual rows: " + Row.USUAL,
      "Rows of a cluster: " + Row.OF_CLUSTERS,
      "The number after a colon is the number of requests in flight."
    })
final class ComparisonCommand implements Callable<Integer> {
  private static final int MEMBERS_MAX = 9;

  private final List<String> arguments;

  @Option(
      names = "--cairn",
      paramLabel = "PROGRAM",
      description = "The Cairn executable; by default, the one in this source tree.")
  String cairnProgram = cairnProgram();

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "The etcd executable, as a path or a name on the PATH (etcd).")
  @Nullable String etcdProgram;

  @Option(
      names = "--cairn-args",
      paramLabel = "FLAGS",
      description = "More flags for Cairn, separated by spaces.")
  String cairnFlags = "";

  @Option(names = "--etcd-args", paramLabel = "FLAGS", description = "More flags for etcd.")
  String etcdFlags = "";

  @Option(
      names = "--backends",
      paramLabel = "NAME,...",
      split = Program.COMMA,
      hideParamSyntax = true,
      description = "Measure Cairn on each backend, relative to the first; etcd is then optional.")
  List<String> backends = List.of();

  @Option(
      names = "--postgres",
      paramLabel = "URL",
      description = "Keep Cairn's log in this database; needs psql and pgbench.")
  @Nullable String postgresUrl;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Number of members in each cluster (1).")
  int members = 1;

  @Option(
      names = "--round-trip",
      paramLabel = "MS",
      description = "Milliseconds added to each round trip between members (0).")
  int roundTripMillis;

  @Option(
      names = "--sync-delay",
      paramLabel = "MS",
      description = "Milliseconds added to each sync of a file (0).")
  int syncDelayMillis;

  @Option(
      names = "--rows",
      paramLabel = "ROW,...",
      split = Program.COMMA,
      hideParamSyntax = true,
      description = "The rows to measure (the usual ones).")
  @Nullable List<String> rowNames;

  @Option(names = "--repetitions", paramLabel = "N", description = "Rounds (3).")
  int repetitions = 3;

  @Option(
      names = "--starts",
      paramLabel = "N",
      description = "Rounds for the rows from 'start' to 'stop' (10).")
  int starts = 10;

  @Option(names = "--seconds", paramLabel = "S", description = "The duration of each load (3).")
  double seconds = 3;

  @Option(names = "--warm-up", paramLabel = "S", description = "A server's warm-up time (4).")
  double warmSeconds = 4;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys in each workload (100000).")
  int keys = 100_000;

  @Option(
      names = "--many-keys",
      paramLabel = "N",
      description = "Number of keys for the rows from 'memory' to 'page' (1000000).")
  int manyKeys = 1_000_000;

  @Option(
      names = "--random-percent",
      paramLabel = "N",
      description = "The share of each value in the rows 'large' that does not compress (33).")
  int randomPercent = 33;

  @Option(
      names = {"--directory", "--folder"},
      paramLabel = "PATH",
      description = "The directory for data (the temporary directory).")
  Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--json", paramLabel = "FILE", description = "Also write the figures as JSON.")
  @Nullable Path jsonFile;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  /** Creates the command. {@code arguments} is the command line, which is shown in the report. */
  ComparisonCommand(List<String> arguments) {
    this.arguments = arguments;
  }

  @Override
  public Integer call() throws UsageException, IOException, InterruptedException {
    Contender cairn =
        contender("cairn", cairnProgram, cairnFlags, "build it: mvn -q -DskipTests package");
    boolean hasEtcd =
        backends.isEmpty() || etcdProgram != null || Contender.find("etcd").isPresent();
    Contender etcd =
        hasEtcd
            ? contender(
                "etcd",
                Objects.requireNonNullElse(etcdProgram, "etcd"),
                etcdFlags,
                "install Debian's etcd-server, or name the program")
            : null;
    if (!Files.isDirectory(directory)) {
      throw new UsageException("the directory '" + directory + "' does not exist");
    }
    String usual = members == 1 ? Row.USUAL : Row.OF_CLUSTERS;
    List<Row> rows = Row.parse(rowNames != null ? rowNames : List.of(usual.split(",", -1)));

    Settings settings =
        new Settings(
            atLeast("--seconds", seconds, 0.1),
            atLeast("--warm-up", warmSeconds, 0.1),
            within("--keys", keys, 1_000, Workload.KEYS_MAX - 1),
            within("--many-keys", manyKeys, 10_000, Workload.KEYS_MAX - 1),
            within("--random-percent", randomPercent, 0, 100),
            within("--members", members, 1, MEMBERS_MAX),
            Duration.ofMillis(within("--sync-delay", syncDelayMillis, 0, 500)),
            Duration.ofMillis(within("--round-trip", roundTripMillis, 0, 500)),
            directory);
    int rounds = within("--repetitions", repetitions, 1, 1_000);
    int startRounds = within("--starts", starts, 1, 1_000);
    Report report =
        new Report(
            Stream.concat(backends.stream().limit(1), Stream.ofNullable(etcd).map(Contender::name))
                .toList());
    report.note("Date", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    report.note(
        "Command",
        arguments.stream()
            .map(word ->
                word.matches("[\\w/.,:=@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" ", "`cairnutl benchmark ", "`")));
    report.note("Members of each server", Integer.toString(members));
    report.note("Machine", Machine.here(directory).line());
    report.note("Cairn", cairn.version());
    if (etcd != null) {
      report.note("etcd", etcd.version());
    }
    report.note("Load average before the run", Machine.load());
    if (postgresUrl != null) {
      PostgresLog database = new PostgresLog(postgresUrl);
      cairn = database.under(cairn);
      report.note("Single-row commits of pgbench", database.singleRowCommits());
    }
    List<Contender> cairns = backends.isEmpty() ? List.of(cairn) : onEach(cairn, backends);
    List<Contender> contenders = Stream.concat(Stream.ofNullable(etcd), cairns.stream()).toList();
    new Comparison(contenders, settings, report).run(rows, rounds, startRounds);
    report.note("Load average after the run", Machine.load());
    System.out.print(report.markdown());
    if (jsonFile != null) {
      Program.writeJson(jsonFile, report.json());
    }
    return 0;
  }

  private static List<Contender> onEach(Contender cairn, List<String> backends)
      throws UsageException {
    if (cairn.arguments().contains("--backend")) {
      throw new UsageException("--backends cannot be combined with --backend in --cairn-args");
    }
    List<Contender> all = new ArrayList<>();
    for (String backend : backends) {
      List<String> arguments = new ArrayList<>(cairn.arguments());
      arguments.addAll(List.of("--backend", backend));
      all.add(new Contender(backend, cairn.program(), List.copyOf(arguments)));
    }
    return all;
  }

  private static String cairnProgram() {
    // The launcher script sets this property, so that Cairn is found from any working directory.
    return System.getProperty("io.cairn.benchmarks.cairn", "distribution/target/cairn/bin/cairn");
  }

  private static Contender contender(String name, String program, String flags, String remedy)
      throws UsageException {
    Path file =
        Contender.find(program)
            .orElseThrow(
                () -> new UsageException("cannot find the program '" + program + "'; " + remedy));
    return new Contender(
        name, file, flags.isBlank() ? List.of() : List.of(flags.strip().split("\\s+", -1)));
  }
}
