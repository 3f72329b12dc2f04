// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import static io.cairn.benchmarks.program.Program.atLeast;
import static io.cairn.benchmarks.program.Program.within;

import io.cairn.benchmarks.load.LoadGenerator;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import io.cairn.benchmarks.program.Program;
import io.cairn.benchmarks.program.UsageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Generates load on any endpoint of etcd's API and prints the measurements. */
@Command(
    name = "compare load",
    description = "Generates load on an etcd API endpoint.",
    sortOptions = false,
    abbreviateSynopsis = true)
public final class Load implements Callable<Integer> {
  private static final int VALUE_BYTES_MAX = 100 << 20;
  private static final double COUNT_SECONDS_MAX = 3600;

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT,...",
      split = Program.COMMA,
      hideParamSyntax = true,
      description = "The servers (127.0.0.1:2379).")
  List<String> endpoints = List.of("127.0.0.1:2379");

  @Option(
      names = "--operation",
      paramLabel = "NAME",
      description = "put, get, sget, range, page, txn or cas (put).")
  String operation = "put";

  @Option(names = "--token", paramLabel = "TOKEN", description = "The token of a user.")
  String token = "";

  @Option(names = "--connections", paramLabel = "N", description = "Connections (8).")
  @Nullable Integer connections;

  @Option(names = "--in-flight", paramLabel = "N", description = "Requests in flight (64).")
  int inFlight = 64;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "The duration of the measurement (5).")
  double seconds = 5;

  @Option(names = "--warm-up", paramLabel = "S", description = "The duration of the warm-up (1).")
  double warmSeconds = 1;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Send exactly N requests, without warm-up, instead of running for a duration.")
  int requests;

  @Option(names = "--keys", paramLabel = "N", description = "Distinct keys (100000).")
  int keys = 100_000;

  @Option(names = "--first-key", paramLabel = "N", description = "The number of the first key (0).")
  int firstKey;

  @Option(names = "--value-bytes", paramLabel = "N", description = "The size of a value (256).")
  int valueBytes = 256;

  @Option(names = "--range-keys", paramLabel = "N", description = "Keys per range or page (100).")
  int rangeKeys = 100;

  @Option(names = "--sequential", description = "Use the keys in order, not at random.")
  boolean sequential;

  @Option(names = "--watchers", paramLabel = "N", description = "Watchers of all keys (0).")
  int watchers;

  @Option(
      names = "--watch-connections",
      paramLabel = "N",
      description = "Connections for the watchers (4).")
  int watchConnections = 4;

  @Option(names = "--json", paramLabel = "FILE", description = "Also write the figures as JSON.")
  @Nullable Path json;

  @Option(names = "--quiet", description = "Print no progress.")
  boolean quiet;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  Load() {}

  /** Exits with 1 if the run fails or a request is refused, and with 2 if an option is invalid. */
  public static void main(String[] arguments) {
    System.exit(Program.of(new Load()).execute(arguments));
  }

  @Override
  public Integer call() throws UsageException, IOException {
    Workload workload = workload();
    int count = within("--requests", requests, 0, Integer.MAX_VALUE);
    double warmUp = atLeast("--warm-up", warmSeconds, 0);
    double measured = atLeast("--seconds", seconds, 0.1);
    LoadResult result;
    try (LoadGenerator generator =
        new LoadGenerator(
            endpoints(endpoints),
            workload,
            token.isEmpty() ? null : token,
            text -> {
              if (!quiet) {
                System.err.println(text);
              }
            })) {
      result =
          count > 0
              ? generator.runCount(count, COUNT_SECONDS_MAX)
              : generator.run(warmUp, measured);
    }
    System.out.printf(
        Locale.ROOT,
        "%s, %d in flight on %d connections: %s%n",
        workload.operation().label(),
        workload.inFlight(),
        workload.connections(),
        result.line());
    if (json != null) {
      Program.writeJson(json, result.figures());
    }
    return result.failed() == 0 ? 0 : 1;
  }

  Workload workload() throws UsageException {
    Operation kind = operation(operation);
    try {
      return new Workload(
          kind,
          connections == null
              ? Workload.usualConnections(inFlight)
              : within("--connections", connections, 1, 10_000),
          within("--in-flight", inFlight, 1, 1_000_000),
          within("--first-key", firstKey, 0, Workload.KEYS_MAX),
          within("--keys", keys, 1, Workload.KEYS_MAX),
          within("--value-bytes", valueBytes, 0, VALUE_BYTES_MAX),
          within("--range-keys", rangeKeys, 1, Workload.KEYS_MAX),
          sequential,
          within("--watchers", watchers, 0, 1_000_000),
          Math.min(watchers, within("--watch-connections", watchConnections, 1, 10_000)));
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  private static Operation operation(String name) throws UsageException {
    for (Operation operation : Operation.values()) {
      if (operation.label().equals(name)) {
        return operation;
      }
    }
    throw new UsageException(
        "unknown operation '%s'; the operations are %s"
            .formatted(
                name,
                Arrays.stream(Operation.values())
                    .map(Operation::label)
                    .collect(Collectors.joining(", "))));
  }

  private static List<InetSocketAddress> endpoints(List<String> texts) throws UsageException {
    List<InetSocketAddress> endpoints = new ArrayList<>();
    for (String text : texts) {
      String bare = text.startsWith("http://") ? text.substring(7) : text;
      int colon = bare.lastIndexOf(':');
      try {
        endpoints.add(
            new InetSocketAddress(
                bare.substring(0, colon), Integer.parseInt(bare.substring(colon + 1))));
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new UsageException("endpoint '" + text + "' is not of the form host:port");
      }
      if (endpoints.getLast().isUnresolved()) {
        throw new UsageException("endpoint '" + text + "' has an unknown host");
      }
    }
    if (endpoints.isEmpty()) {
      throw new UsageException("option '--endpoints' is empty");
    }
    return endpoints;
  }
}
