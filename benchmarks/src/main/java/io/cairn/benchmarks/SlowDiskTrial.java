// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures a server on disks that take 5 ms for every sync, as cloud volumes do. */
final class SlowDiskTrial implements Trial {
  private static final Duration SYNC = Duration.ofMillis(5);
  private static final Duration DEGRADED_SYNC = Duration.ofMillis(50);

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream()
        .filter(row -> row.kind() == Kind.SLOWDISK || row.kind() == Kind.BADDISK)
        .toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.prepareWithSlowSync(contender, settings, SYNC)) {
      server.start();
      server.load(Workload.of(Operation.PUT, 256, settings.keys()), 0, settings.warmSeconds());
      for (Row row : rows) {
        Workload puts = Workload.of(Operation.PUT, row.inFlight(), settings.keys());
        LoadResult healthy = server.load(puts, SETTLE_SECONDS, settings.seconds());
        if (row.kind() == Kind.SLOWDISK) {
          results.accept(row, Sample.requests(healthy));
          results.accept(
              row.as(Kind.SYNCS), Sample.plain(healthy.p50Micros() * 1_000 / SYNC.toNanos()));
        } else {
          MemberProcess leader = server.leader();
          leader.delaySyncsBy(DEGRADED_SYNC);
          LoadResult degraded = server.load(leader, puts, SETTLE_SECONDS, settings.seconds());
          leader.delaySyncsBy(SYNC);
          results.accept(row, Sample.of(degraded.p50Micros() / healthy.p50Micros(), degraded));
        }
      }
      server.stop();
    }
  }
}
