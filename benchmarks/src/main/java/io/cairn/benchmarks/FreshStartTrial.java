// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Measures a server that starts with no data. The trial records the time to the first response, and
 * the throughput and pauses during warm-up.
 */
final class FreshStartTrial implements Trial {
  private static final Set<Kind> LOADED = EnumSet.of(Kind.SECOND, Kind.STOP);

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream()
        .filter(row -> row.kind() == Kind.START || LOADED.contains(row.kind()))
        .toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    double started = Double.NaN;
    for (Row row : rows) {
      if (LOADED.contains(row.kind()) || Double.isNaN(started)) {
        try (ServerProcess server = ServerProcess.prepare(contender, settings)) {
          started = server.start();
          if (LOADED.contains(row.kind())) {
            results.accept(row, load(server, row, settings));
          }
          server.stop();
        }
      }
    }
    for (Row row : rows) {
      if (row.kind() == Kind.START) {
        results.accept(row, Sample.plain(started));
      }
    }
  }

  private static Sample load(ServerProcess server, Row row, Settings settings) throws IOException {
    Workload puts = Workload.of(Operation.PUT, row.inFlight(), settings.keys());
    return switch (row.kind()) {
      case SECOND -> Sample.requests(server.load(puts, row.size() - 1, 1));
      // Skip the first second, in which a new server is slow anyway. Measure long enough for the
      // server to touch all its memory once and then reuse it.
      default ->
          Sample.longestSilence(server.load(puts, 1, settings.warmSeconds() + settings.seconds()));
    };
  }
}
