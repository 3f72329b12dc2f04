// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.IdleProposal;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.Lane;
import java.util.ArrayList;
import java.util.List;

final class RaftInboxRaces {
  private final List<Object> taken = new ArrayList<>();
  private final Proposal proposal = new IdleProposal();

  @RaceTest
  void proposalIsRefusedOrTakenBeforeTheStop(Threads threads) {
    Inbox inbox = open(threads, Inbox.WakeUpPolicy.NONE);
    List<Object> admitted = new ArrayList<>();

    together(
        () -> inbox.close("stop"),
        () -> {
          for (int i = 0; i < 2 && inbox.offer(i, proposal) == Inbox.Admission.TAKEN; i++) {
            admitted.add(i);
          }
        });
    awaitIdle();

    admitted.add("stop");
    assertThat(taken).isEqualTo(admitted);
  }

  @RaceTest
  void newsWakesALaneThatDefersEverythingElse(Threads threads) {
    Inbox inbox = open(threads, new Inbox.WakeUpPolicy(true, true, true));

    together(
        () -> {
          inbox.reportWithoutWaking("applied");
          inbox.report("synced");
        },
        () -> {
          var _ = inbox.offer(proposal, proposal);
          var _ = inbox.offer("message");
        });
    awaitIdle();

    assertThat(taken).containsExactlyInAnyOrder("applied", "synced", proposal, "message");
  }

  private Inbox open(Threads threads, Inbox.WakeUpPolicy policy) {
    Lane lane = threads.lane("raft");
    Inbox[] inbox = new Inbox[1];
    Runnable drain =
        () -> {
          for (Object item : inbox[0].take(Inbox.spare())) {
            if (item != null) {
              taken.add(item);
            }
          }
          inbox[0].drained(policy);
        };
    inbox[0] = new Inbox(lane, drain, 100, 100);
    lane.execute(drain);
    return inbox[0];
  }
}
