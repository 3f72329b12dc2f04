// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.environment.SplitMixRng;
import io.cairn.races.IdleProposal;
import io.cairn.races.RaceTest;
import io.cairn.races.SingleMethod;
import io.cairn.races.Threads;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.function.Executable;

final class JournalRaces {
  @RaceTest(lanes = "journal-opening")
  void openingRetriesAfterAFailureOnTheLaneOfTheConnection(Threads threads) {
    Lane connection = threads.lane("postgres");
    AtomicInteger attempts = new AtomicInteger();
    Supplier<Long> create =
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new JournalException("unreachable");
          }
          return 7L;
        };
    Journal journal =
        SingleMethod.of(
            Journal.class,
            "create",
            () -> CompletableFuture.supplyAsync(create, connection::execute));

    var cluster =
        new JournalOpening(journal, threads, Threads.LOG, new SplitMixRng(1))
            .open(new CompletableFuture<Void>());
    threads.advance(1_000);

    assertThat(threads.await(cluster)).isEqualTo(7);
    assertThat(attempts).hasValue(2);
  }

  @RaceTest
  void everythingThatTheInboxAdmitsReachesTheLane(Threads threads) {
    Lane lane = threads.lane("journal");
    FairQueue proposals = new FairQueue();
    List<Inbox.Read> reads = new ArrayList<>();
    Inbox[] inbox = new Inbox[1];
    int proposalsMax = 2;
    var options =
        new ConsensusOptions(
            1, 1, 1, 1, List.of(), 100, 1000, true, 7000, 100, proposalsMax, 0, false, true);
    inbox[0] = new Inbox(options, () -> lane.execute(() -> inbox[0].drainTo(proposals, reads)));
    Executable propose =
        () -> inbox[0].offer(new PendingProposal(Entry.EMPTY, new IdleProposal(), 0), false);

    together(
        propose,
        propose,
        propose,
        () -> inbox[0].offer(new Inbox.Read(new CompletableFuture<>(), 0)));
    awaitIdle();

    for (int i = 0; i < proposalsMax; i++) {
      var _ = proposals.remove();
    }
    assertThat(proposals.peek()).isNull();
    assertThat(reads).hasSize(1);
  }
}
