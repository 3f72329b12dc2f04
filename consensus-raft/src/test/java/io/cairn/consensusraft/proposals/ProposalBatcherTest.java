// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.DropReason;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProposalBatcherTest {
  private final ProposalBatcher proposalBatcher = new ProposalBatcher();

  private static RoleView leading(long commit) {
    return new RoleView(RoleKind.LEADER, 1, 5, true, commit);
  }

  private static RoleView following() {
    return new RoleView(RoleKind.FOLLOWER, 2, 5, false, 0);
  }

  /** Proposes batches that end at 10, 20 and 30 and are not committed. */
  private void proposeThreeBatches() {
    for (int end = 10; end <= 30; end += 10) {
      proposalBatcher.add(new Command("batch up to " + end));
      assertThat(proposalBatcher.isDue()).isTrue();
      proposalBatcher.take();
      proposalBatcher.stepped(leading(0), false);
      proposalBatcher.taken(end);
    }
  }

  @Test
  void proposalWaitsWhileThreeBatchesAreUncommitted() {
    proposeThreeBatches();

    proposalBatcher.add(new Command("a"));
    proposalBatcher.stepped(leading(9), false);

    assertThat(proposalBatcher.isDue()).isFalse();
    assertThat(proposalBatcher.isOn()).isTrue();
  }

  @Test
  void waitingProposalsAreBatchedWhenEarlierBatchCommits() {
    proposeThreeBatches();
    Command first = new Command("a");
    Command second = new Command("b");
    proposalBatcher.add(first);
    proposalBatcher.add(second);

    proposalBatcher.stepped(leading(10), false);

    assertThat(proposalBatcher.isDue()).isTrue();
    assertThat(proposalBatcher.take().origins()).isEqualTo(List.of(first, second));
    assertThat(proposalBatcher.isEmpty()).isTrue();
  }

  @Test
  void fullBatchDoesNotWait() {
    proposeThreeBatches();

    proposalBatcher.add(new Command("x".repeat(Inbox.BATCH_BYTES_ENOUGH)));

    assertThat(proposalBatcher.isDue()).isTrue();
  }

  @Test
  void batchesCommittedInTheirStepAreNotCounted() {
    for (int end = 10; end <= 30; end += 10) {
      proposalBatcher.stepped(leading(end), false);
      proposalBatcher.taken(end);
    }

    assertThat(proposalBatcher.isOn()).isFalse();
  }

  @Test
  void followerDoesNotBatchProposals() {
    proposeThreeBatches();

    proposalBatcher.add(new Command("a"));
    proposalBatcher.stepped(following(), false);
    proposalBatcher.taken(40);

    assertThat(proposalBatcher.isDue()).isTrue();
    assertThat(proposalBatcher.isOn()).isFalse();
  }

  @Test
  void stopDropsWaitingProposals() {
    Inbox inbox = new Inbox(new ManualLane(), () -> {}, 1 << 20, 100);
    Command command = new Command("a");
    assertThat(inbox.offer(command, command)).isEqualTo(Inbox.Admission.TAKEN);
    proposeThreeBatches();
    proposalBatcher.add(command);

    proposalBatcher.stop(inbox);

    assertThat(command.dropped).isEqualTo(DropReason.STOPPED);
    assertThat(inbox.waiting()).isZero();
    assertThat(proposalBatcher.isEmpty()).isTrue();
  }
}
