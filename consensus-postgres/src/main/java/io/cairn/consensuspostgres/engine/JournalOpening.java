// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.internal.TaskGroup;
import io.cairn.spi.environment.EventLog;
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
  private final TaskGroup tasks;
  private final Outage outage;
  private final long clusterIfNew;
  private final long epochIfNew;

  /**
   * Prepares to open the journal. Generates a random cluster ID and epoch, which are used if the
   * journal does not exist yet.
   */
  public JournalOpening(Journal journal, Scheduler scheduler, EventLog log, Rng rng) {
    this.journal = journal;
    this.tasks = new TaskGroup(scheduler, scheduler.lane("journal-opening"));
    this.outage = new Outage(log, journal.location());
    this.clusterIfNew = rng.next() | 1;
    this.epochIfNew = rng.next() | 1;
  }

  /**
   * Creates the journal if necessary. The result never completes if {@code stop} completes first.
   */
  @OnLane("any")
  public CompletableFuture<Long> open(CompletableFuture<?> stop) {
    return ask(() -> journal.create(clusterIfNew, 0, 1, epochIfNew), stop);
  }

  /** Like {@link #open}, but the result is empty if the journal does not exist. */
  @OnLane("any")
  public CompletableFuture<OptionalLong> find(CompletableFuture<?> stop) {
    return ask(journal::findCluster, stop);
  }

  private <T> CompletableFuture<T> ask(
      Supplier<CompletionStage<T>> query, CompletableFuture<?> stop) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var _ = stop.whenComplete((_, _) -> tasks.stop());
    tasks.whenDone(
        tasks.retry(RETRY_NANOS, query, this::goesOn),
        (found, _) -> {
          outage.ended(true);
          result.complete(found);
        });
    return result;
  }

  private boolean goesOn(Throwable failure) {
    outage.failed(JournalException.describe(failure));
    return true;
  }
}
