// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import io.cairn.internal.InvariantViolation;
import io.cairn.simulator.check.Checks;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.core.Explorer;
import io.cairn.simulator.core.RandomCluster;
import io.cairn.simulator.history.History;
import io.cairn.simulator.history.HistoryText;
import io.cairn.simulator.run.Batch;
import io.cairn.simulator.run.Minimizer;
import io.cairn.simulator.run.OperatorRun;
import io.cairn.simulator.run.Outcome;
import io.cairn.simulator.run.Plan;
import io.cairn.simulator.run.Swarm;
import io.cairn.simulator.suite.Findings;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands of the simulator; {@code cairn-sim help} lists them. */
public final class CairnSim {
  private static final String USAGE =
      """
      usage: cairn-sim COMMAND [OPTION]...

      ci [seconds [base]]            fresh seeds for that time, 60 s by default; a base repeats a batch
      soak minutes [base]            fresh seeds for a longer time
      seeds count [base]             that many fresh seeds, however long they take
      replay seed|schedule [--trace] runs one plan and prints what happened
      minimize seed|schedule file    writes a smaller schedule with the same failure
      check history                  checks a recorded history
      watchers [minutes [clients [seed]]]
                                     many clients with watchers, a quarter of which never read
      explore [states]               every order of events in small clusters of cores
      mutants [--all] [name...]      plants bugs, one at a time, and checks that they are found
      hunt from to [from to]...      runs the seeds of each range until one fails
      hash seed...                   the hashes of runs, for comparing builds and machines

      Options for ci, soak, seeds, replay, minimize, hunt and hash:
      --operator       runs of the simulated operator; without it, a third of a batch
      --jar PATH       a jar with a storage backend or a consensus engine; may be repeated
      --backend NAME   a backend in the jars; if repeated, members use the backends in turn
      --fixture CLASS  the class in the jars that creates the consensus engine

      docs/internals/simulator.md has examples.
      """;

  private static final int SEARCH_STEPS = 5_000_000;
  private static final int MINIMIZER_RUNS = 400;
  private static final int CORE_SEEDS = 300;
  private static final int WATCH_MINUTES = 120;
  private static final int WATCHING_CLIENTS = 800;
  private static final long STATES_MAX = 500_000;

  /** The interval between progress reports during a long batch of simulations. */
  private static final long PROGRESS_NANOS = 300_000_000_000L;

  private final PrintStream out;
  private ChosenParts parts = ChosenParts.parse(List.of());
  private boolean operates;

  CairnSim(PrintStream out) {
    this.out = out;
  }

  /** Runs a command; the exit code is 0 for success, 1 for a failure, 2 for wrong arguments. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int code;
    try {
      code = new CairnSim(System.out).run(List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      code = 2;
    } catch (FileSystemException e) {
      System.err.println("cannot use the file '" + e.getFile() + "': " + e);
      code = 2;
    }
    System.exit(code);
  }

  int run(List<String> all) throws IOException, InterruptedException {
    parts = ChosenParts.parse(all);
    List<String> args = new ArrayList<>(parts.words());
    operates = args.remove("--operator");
    if (operates && !parts.areOfCairn()) {
      throw new IllegalArgumentException("--operator runs only with the default parts");
    }
    String command = args.isEmpty() ? "" : args.getFirst();
    return switch (command) {
      case "ci" -> batch(args.size() > 1 ? number(args, 1) : 60, Long.MAX_VALUE, base(args, 2));
      case "soak" -> batch(60 * number(args, 1), Long.MAX_VALUE, base(args, 2));
      case "seeds" -> batch(Integer.MAX_VALUE, number(args, 1), base(args, 2));
      case "replay" -> replay(plan(word(args, 1)), args.contains("--trace"));
      case "watchers" ->
          replay(
              Swarm.watchers(
                  args.size() > 3 ? number(args, 3) : 1,
                  args.size() > 1 ? (int) number(args, 1) : WATCH_MINUTES,
                  args.size() > 2 ? (int) number(args, 2) : WATCHING_CLIENTS),
              false);
      case "minimize" -> minimize(plan(word(args, 1)), Path.of(word(args, 2)));
      case "hash" -> hashes(args);
      case "check" -> check(word(args, 1));
      case "explore" -> explore(args.size() > 1 ? number(args, 1) : STATES_MAX);
      case "mutants" -> new Mutants(out).run(args.subList(1, args.size()));
      case "hunt" -> hunt(args);
      case "help", "--help", "-h" -> {
        out.print(USAGE);
        yield 0;
      }
      case "" -> throw new IllegalArgumentException(USAGE.stripTrailing());
      default ->
          throw new IllegalArgumentException(
              "unknown command '" + command + "'; 'cairn-sim help' lists them");
    };
  }

  private static String word(List<String> args, int at) {
    if (at >= args.size()) {
      throw new IllegalArgumentException(
          "'%s' needs %d arguments, but got %d".formatted(args.getFirst(), at, args.size() - 1));
    }
    return args.get(at);
  }

  private static long number(List<String> args, int at) {
    String word = word(args, at);
    try {
      return Long.parseLong(word);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "argument %d of '%s' must be a number, not '%s'".formatted(at, args.getFirst(), word), e);
    }
  }

  private static long base(List<String> args, int at) {
    return args.size() > at ? number(args, at) : new SplittableRandom().nextLong(Long.MAX_VALUE);
  }

  private Plan planOf(long seed) {
    if (operates) {
      return OperatorRun.plan(seed);
    }
    return parts.areOfCairn() ? Swarm.planWithParts(seed) : Swarm.plan(seed);
  }

  private Plan plan(String seedOrFile) throws IOException {
    return seedOrFile.matches("[0-9]+")
        ? planOf(Long.parseLong(seedOrFile))
        : read(seedOrFile, Plan::parse);
  }

  /** Reads and parses a text file, and reports malformed lines. */
  private static <T> T read(String file, Function<List<String>, T> parser) throws IOException {
    try {
      return parser.apply(Files.readAllLines(Path.of(file)));
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("cannot read '" + file + "': a line is incomplete", e);
    } catch (CharacterCodingException | IllegalArgumentException e) {
      throw new IllegalArgumentException("cannot read '" + file + "': " + e.getMessage(), e);
    }
  }

  private int batch(long seconds, long runs, long base) throws IOException {
    out.println("base seed " + base);
    SplittableRandom seeds = new SplittableRandom(base);
    Batch batch = new Batch();
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    long process = processNanos();
    long sayAt = System.nanoTime() + PROGRESS_NANOS;
    while (System.nanoTime() < end && batch.runs() < runs && batch.failures().size() < 10) {
      if (System.nanoTime() > sayAt) {
        sayAt += PROGRESS_NANOS;
        out.println(batch.summary());
      }
      long seed = seeds.nextLong(Long.MAX_VALUE);
      long cpu = cpuNanos();
      Outcome outcome =
          runNamingSeed(
              parts.areOfCairn() && batch.runs() % 3 == 2 ? OperatorRun.plan(seed) : planOf(seed));
      batch.add(outcome, cpuNanos() - cpu);
      if (!outcome.isGood()) {
        Findings.write(outcome).forEach(out::println);
      }
    }
    batch.report(processNanos() - process).forEach(out::println);
    // A batch of many runs must cover every tracked situation. This check is skipped for other
    // consensus engines, in which some situations cannot occur. It is also skipped for real storage
    // engines, which do not report lost commits.
    boolean enough =
        operates || !parts.areOfCairn() || batch.runs() < 750 || batch.unreached().isEmpty();
    boolean decided = !batch.leavesTooMuchUndecided();
    return batch.failures().isEmpty() && enough && decided ? 0 : 1;
  }

  /** Without the seed, an exception could only be repeated by repeating its whole batch. */
  private Outcome runNamingSeed(Plan plan) {
    try {
      return parts.run(plan);
    } catch (RuntimeException | Error e) {
      out.println(
          "FAILED with an exception: cairn-sim replay "
              + plan.seed()
              + (plan.hasIncidents() ? " --operator" : ""));
      throw e;
    }
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private static long processNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  private int replay(Plan plan, boolean trace) throws IOException {
    Outcome outcome = parts.run(plan);
    if (trace) {
      outcome.trace().forEach(out::println);
    }
    outcome
        .reached()
        .forEach((situation, times) -> out.println("  %-45s %d".formatted(situation, times)));
    out.println("hash " + Long.toHexString(outcome.hash()) + ", events " + outcome.events());
    if (!outcome.isGood()) {
      Findings.write(outcome).forEach(out::println);
      return 1;
    }
    return 0;
  }

  private int minimize(Plan plan, Path into) throws IOException {
    Outcome outcome = parts.run(plan);
    if (outcome.isGood()) {
      out.println("the plan does not fail");
      return 2;
    }
    String promise = outcome.violations().getFirst().promise();
    Plan smallest = Minimizer.minimize(plan, parts::run, promise, MINIMIZER_RUNS, out::println);
    List<String> lines = new ArrayList<>(smallest.format());
    lines.addFirst("// breaks " + outcome.violations().getFirst().promise());
    Files.write(into, lines);
    out.println(smallest.faults().size() + " faults remain; the schedule is in " + into);
    return 0;
  }

  private int hashes(List<String> args) {
    int next = 1;
    do {
      long seed = number(args, next);
      out.println(seed + " " + Long.toHexString(parts.run(planOf(seed)).hash()));
      next++;
    } while (next < args.size());
    return 0;
  }

  private int check(String file) throws IOException {
    long cluster = SimulatedCluster.CLUSTER_ID;
    History history = read(file, lines -> HistoryText.parse(lines, cluster));
    Checks.Found found = Checks.run(cluster, history, SEARCH_STEPS);
    found.violations().forEach(out::println);
    found
        .components()
        .forEach(component -> out.println(component.verdict() + " " + component.keys()));
    return found.violations().isEmpty() ? 0 : 1;
  }

  private int explore(long statesMax) {
    for (Explorer.Bounds bounds :
        Stream.concat(Explorer.SMALL.stream(), Explorer.LARGE.stream()).toList()) {
      out.println(bounds);
      try {
        out.println("  " + Explorer.explore(bounds, statesMax));
      } catch (InvariantViolation violation) {
        out.println("FAILED " + violation.getMessage());
        return 1;
      }
    }
    return 0;
  }

  private int hunt(List<String> args) {
    int code = hunt(number(args, 1), number(args, 2));
    for (int at = 3; at < args.size(); at += 2) {
      code |= hunt(number(args, at), number(args, at + 1));
    }
    return code;
  }

  private int hunt(long from, long to) {
    for (long seed = from; seed <= to; seed++) {
      // Simulate the Raft cores on their own first, because that is much faster than simulating
      // complete members.
      if (!operates && seed - from < CORE_SEEDS) {
        try {
          RandomCluster.playSome(seed);
        } catch (InvariantViolation violation) {
          out.println("found " + seed + " cores: " + violation.getMessage());
          return 1;
        }
      }

      Outcome outcome = runNamingSeed(planOf(seed));
      if (!outcome.isGood()) {
        out.println("found " + seed + " " + outcome.violations().getFirst());
        return 1;
      }
    }
    out.println("survived " + from + " to " + to);
    return 0;
  }
}
