// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Looks up a journal's cluster ID for a new member. The query is retried until the database
 * responds.
 */
@OnLane("journal-opening")
public final class JournalOpening {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Journal journal;
  private final Scheduler scheduler;
  private final Lane lane;
  private final Outage outage;
  private final long clusterIfNew;
  private final long epochIfNew;

  /**
   * Prepares to open the journal. Generates a random cluster ID and epoch, which are used if the
   * journal does not exist yet.
   */
  public JournalOpening(Journal journal, Scheduler scheduler, EventLog log, Rng rng) {
    this.journal = journal;
    this.scheduler = scheduler;
    this.lane = scheduler.lane("journal-opening");
    this.outage = new Outage(log, journal.location());
    this.clusterIfNew = rng.next() | 1;
    this.epochIfNew = rng.next() | 1;
  }

  /**
   * Creates the journal if necessary. The result never completes if {@code stop} completes first.
   */
  @OnLane("any")
  public CompletableFuture<Long> open(CompletableFuture<?> stop) {
    CompletableFuture<Long> cluster = new CompletableFuture<>();
    ask(() -> journal.create(clusterIfNew, 0, 1, epochIfNew), cluster, stop);
    return cluster;
  }

  /** Like {@link #open}, but the result is empty if the journal does not exist. */
  @OnLane("any")
  public CompletableFuture<OptionalLong> find(CompletableFuture<?> stop) {
    CompletableFuture<OptionalLong> cluster = new CompletableFuture<>();
    ask(journal::findCluster, cluster, stop);
    return cluster;
  }

  private <T> void ask(
      Supplier<CompletionStage<T>> query, CompletableFuture<T> result, CompletableFuture<?> stop) {
    var _ =
        query
            .get()
            .whenComplete((found, failure) ->
                lane.execute(() -> {
                  if (failure == null) {
                    outage.ended(true);
                    result.complete(found);
                  } else if (!stop.isDone()) {
                    outage.failed(JournalException.describe(failure));
                    var _ = scheduler.after(RETRY_NANOS, lane, () -> ask(query, result, stop));
                  }
                }));
  }
}
