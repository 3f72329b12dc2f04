// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/**
 * Measures the cost of authentication, and the effect of many concurrent logins on other clients.
 */
final class UsersTrial implements Trial {
  private static final Set<Kind> KINDS = EnumSet.of(Kind.USERPUT, Kind.USERGET, Kind.LOGINS);
  private static final double LOGIN_SECONDS_MAX = 300;

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream().filter(row -> KINDS.contains(row.kind())).toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.prepare(contender, settings)) {
      server.start();
      Trial.fill(server, settings.keys());
      server.addUser();
      for (Row row : rows) {
        Operation operation = row.kind() == Kind.USERGET ? Operation.GET : Operation.PUT;
        Workload load = Workload.of(operation, row.inFlight(), settings.keys());
        server.load(load, 0, settings.warmSeconds());
        results.accept(
            row,
            row.kind() == Kind.LOGINS
                ? withLogins(contender, server, row, load, settings)
                : withUsers(contender, server, row, load, settings));
      }
      server.stop();
    }
  }

  /**
   * Measures throughput with authentication, relative to a baseline without it. A server gets
   * faster as it runs, so the baseline is measured both before and after, and the two results are
   * averaged.
   */
  private static Sample withUsers(
      Contender contender, ServerProcess server, Row row, Workload load, Settings settings)
      throws IOException {
    server.turnUsersOn();
    server.load(load, 0, settings.warmSeconds());
    server.turnUsersOff();
    LoadResult before = server.load(load, SETTLE_SECONDS, settings.seconds());
    server.turnUsersOn();
    LoadResult with = server.load(load, SETTLE_SECONDS, settings.seconds());
    server.turnUsersOff();
    LoadResult after = server.load(load, SETTLE_SECONDS, settings.seconds());
    System.err.printf(
        Locale.ROOT,
        "%-8s %-18s CPU us/request without users %.1f and %.1f, with users %.1f%n",
        contender.name(),
        row.name(),
        before.serverCpuMicros(),
        after.serverCpuMicros(),
        with.serverCpuMicros());
    return share(with, with.perSecond() * 2 / (before.perSecond() + after.perSecond()));
  }

  private static Sample withLogins(
      Contender contender, ServerProcess server, Row row, Workload load, Settings settings)
      throws IOException, InterruptedException {
    server.turnUsersOn();
    LoadResult alone = server.load(load, SETTLE_SECONDS, settings.seconds());
    CompletableFuture<LoadResult> loggedIn = new CompletableFuture<>();
    LoadResult duringLogins =
        server.loadConcurrently(
            load,
            SETTLE_SECONDS,
            LOGIN_SECONDS_MAX,
            () -> {
              Thread.ofPlatform().daemon().start(() -> logIn(server, row.size(), loggedIn));
              return loggedIn;
            });
    try {
      LoadResult logins = loggedIn.get();
      System.err.printf(
          Locale.ROOT,
          "%-8s %-18s %d of %d logins refused, the slowest took %.0f ms;"
              + " p99 of puts before %.0f us, meanwhile %.0f of %d%n",
          contender.name(),
          row.name(),
          logins.failed(),
          logins.requests(),
          logins.maxMicros() / 1000,
          alone.p99Micros(),
          duringLogins.p99Micros(),
          duringLogins.requests());
    } catch (ExecutionException e) {
      throw new IOException("the clients could not log in", e.getCause());
    }
    server.turnUsersOff();
    return share(duringLogins, duringLogins.p99Micros() / alone.p99Micros());
  }

  private static void logIn(ServerProcess server, int count, CompletableFuture<LoadResult> done) {
    try {
      done.complete(server.logIn(count));
    } catch (IOException e) {
      done.completeExceptionally(e);
    }
  }

  private static Sample share(LoadResult result, double value) {
    Sample sample = Sample.requests(result);
    return new Sample(value, sample.p99Micros(), sample.cpuMicros(), sample.generatorShare());
  }
}
