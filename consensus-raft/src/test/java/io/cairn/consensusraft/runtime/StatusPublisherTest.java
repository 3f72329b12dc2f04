// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which state a member may read without contacting its peers. */
final class StatusPublisherTest {
  private static final Configuration ONE = votersOf(1);

  private RaftCore core = start(votersOf(1, 2));
  private StatusPublisher status = new StatusPublisher(core);

  private static RaftCore start(Configuration members) {
    return RaftCore.start(freshMember(1, members), Settings.of(3), new VirtualTime(1).newRng());
  }

  /** Steps the core as the raft lane does, with a disk that is never slow. */
  private void step(Input... inputs) {
    Effects effects = core.step(List.of(inputs));
    var _ = status.update(effects.role());
    Effects.Persist persist = effects.persist();
    if (persist != null) {
      step(new Input.Persisted(persist.token()));
    }
  }

  private void receive(Message message) {
    step(new Input.Receive(message));
  }

  private static Message.Header fromTwo() {
    return new Message.Header(2, 1, 1, 0);
  }

  private void lead() {
    while (core.role().kind() == Effects.RoleKind.FOLLOWER) {
      step(new Input.Tick());
    }
    receive(new Message.VoteResponse(fromTwo(), true, true));
    receive(new Message.VoteResponse(fromTwo(), false, true));
    receive(new Message.AppendAccepted(fromTwo(), 1));
    step(new Input.Applied(1));
  }

  @Test
  void memberLeftAloneReadsWhatTheRemovedOneMayHaveAnswered() {
    core = start(ONE.with(new Configuration.Member(2, true, 0)));
    status = new StatusPublisher(core);
    step(new Input.Tick());
    lead();
    step(new Input.ProposeChange(0, Bytes.utf8("remove 2"), "change", false));
    step(new Input.Propose(0, List.of(Bytes.utf8("put")), List.of("put")));
    // Member 2 may learn that both entries are committed, apply the put and respond to its client
    // before it stops.
    receive(new Message.AppendAccepted(fromTwo(), 3));
    assertThat(status.readable()).isEqualTo(3);

    step(new Input.ConfigurationApplied(2, ONE));

    assertThat(status.readable()).as("the put is not applied here").isEqualTo(3);
  }

  @Test
  void singleMemberReadsWhatItHasApplied() {
    lead();
    step(new Input.ProposeChange(0, Bytes.utf8("remove 2"), "change", false));
    receive(new Message.AppendAccepted(fromTwo(), 2));
    assertThat(status.readable()).isEqualTo(Consensus.NO_INDEX);
    step(new Input.ConfigurationApplied(2, ONE));

    step(new Input.Propose(0, List.of(Bytes.utf8("put")), List.of("put")));

    assertThat(core.role().commit()).isEqualTo(3);
    assertThat(status.readable()).as("no client has an answer for entry 3").isEqualTo(2);
  }
}
