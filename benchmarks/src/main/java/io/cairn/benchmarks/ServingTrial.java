// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Measures writes on a warmed-up server, then restarts the server and measures reads. etcd 3.4
 * reads more slowly after a burst of writes, so the restart lets etcd read at its full speed.
 */
final class ServingTrial implements Trial {
  private static final Set<Kind> WRITES = EnumSet.of(Kind.PUT, Kind.WATCH);

  private static final Set<Kind> READS = EnumSet.of(Kind.GET, Kind.RANGE);
  private static final int WATCH_CONNECTIONS = 4;

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream()
        .filter(row -> WRITES.contains(row.kind()) || READS.contains(row.kind()))
        .toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    List<Row> writes = rows.stream().filter(row -> WRITES.contains(row.kind())).toList();
    List<Row> reads = rows.stream().filter(row -> READS.contains(row.kind())).toList();
    int keys = settings.keys();
    try (ServerProcess server = ServerProcess.prepare(contender, settings)) {
      server.start();
      Trial.fill(server, keys);
      if (!writes.isEmpty()) {
        warm(server, Workload.of(Operation.PUT, 256, keys), settings);
      }
      for (Row row : writes) {
        results.accept(row, measure(server, row, settings));
      }
      if (!reads.isEmpty()) {
        server.stop();
        server.start();
        warm(server, Workload.of(Operation.GET, 64, keys), settings);
      }
      for (Row row : reads) {
        results.accept(row, measure(server, row, settings));
      }
      server.stop();
    }
  }

  private static void warm(ServerProcess server, Workload workload, Settings settings)
      throws IOException {
    server.load(workload, 0, settings.warmSeconds());
  }

  private static Sample measure(ServerProcess server, Row row, Settings settings)
      throws IOException {
    Workload workload =
        switch (row.kind()) {
          case PUT -> Workload.of(Operation.PUT, row.inFlight(), settings.keys());
          case GET -> Workload.of(Operation.GET, row.inFlight(), settings.keys());
          case RANGE ->
              Workload.of(Operation.RANGE, row.inFlight(), settings.keys()).withRange(row.size());
          case WATCH ->
              Workload.of(Operation.PUT, row.inFlight(), settings.keys())
                  .watchedBy(row.size(), Math.min(row.size(), WATCH_CONNECTIONS));
          default -> throw new IllegalArgumentException("not a row of this trial: " + row.name());
        };
    LoadResult result = server.load(workload, SETTLE_SECONDS, settings.seconds());
    return row.kind() == Kind.WATCH ? Sample.events(result) : Sample.requests(result);
  }
}
