// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Trial.Settings;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import io.cairn.benchmarks.program.Program;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Measures Cairn and etcd side by side and prints ratios. Both get the same flags and a fresh data
 * directory each time, and they never run at the same time. The two servers are measured back to
 * back, so that the machine is in the same state for both.
 */
public final class Comparison {
  private static final List<Trial> ONCE_PER_REPETITION =
      List.of(new ServingTrial(), new ManyKeysTrial(), new LargeStoreTrial(), new SlowDiskTrial());

  /** The measured servers: etcd if there is one, and Cairn on one or several backends. */
  private final List<Contender> contenders;

  private final Settings settings;
  private final Report report;
  private int turns;

  Comparison(List<Contender> contenders, Settings settings, Report report) {
    this.contenders = contenders;
    this.settings = settings;
    this.report = report;
  }

  /** Exits with 1 if a server fails, and with 2 if an option is invalid. */
  public static void main(String[] arguments) {
    System.exit(Program.of(new ComparisonCommand(List.of(arguments))).execute(arguments));
  }

  void run(List<Row> rows, int repetitions, int starts) throws IOException, InterruptedException {
    warmGenerator();
    repeat(new FreshStartTrial(), rows, starts);
    for (int i = 0; i < repetitions; i++) {
      for (Trial trial : ONCE_PER_REPETITION) {
        repeat(trial, rows, 1);
      }
    }
  }

  /** Measures all servers in turn. The server that goes first changes from round to round. */
  private void repeat(Trial trial, List<Row> rows, int times)
      throws IOException, InterruptedException {
    List<Row> own = trial.of(rows);
    for (int i = 0; i < times && !own.isEmpty(); i++) {
      int first = turns++ % contenders.size();
      for (int j = 0; j < contenders.size(); j++) {
        measure(trial, own, contenders.get((first + j) % contenders.size()));
      }
    }
  }

  private void measure(Trial trial, List<Row> rows, Contender contender)
      throws IOException, InterruptedException {
    trial.run(
        contender,
        rows,
        settings,
        (row, sample) -> {
          report.add(contender.name(), row, sample);
          System.err.printf(
              Locale.ROOT,
              "%-8s %-18s %9s %s%n",
              contender.name(),
              row.name(),
              Report.figure(sample.value()),
              row.kind().unit().label());
        });
  }

  /** Warms up the load generator, so that JIT compilation does not affect the first measurement. */
  private void warmGenerator() throws IOException, InterruptedException {
    System.err.println("warming the load generator");
    double seconds = settings.warmSeconds() / 4;
    try (ServerProcess server = ServerProcess.prepare(contenders.getFirst(), settings)) {
      server.start();
      Trial.fill(server, 1_000);
      server.load(Workload.of(Operation.PUT, 64, 1_000), 0, seconds);
      server.load(Workload.of(Operation.GET, 256, 1_000), 0, seconds);
      server.load(Workload.of(Operation.RANGE, 16, 1_000).withRange(100), 0, seconds);
      server.load(Workload.of(Operation.PUT, 16, 1_000).watchedBy(50, 4), 0, seconds);
      server.stop();
    }
  }
}
