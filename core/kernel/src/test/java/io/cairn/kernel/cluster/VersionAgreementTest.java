// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a leader and a registry whose release supports feature level 3. */
final class VersionAgreementTest implements Proposer {
  private final VirtualTime time = new VirtualTime();
  private final MemberStatus memberStatus = new MemberStatus(KernelOptions.defaults(1, 1), false);
  private final MemberRegistry members = new MemberRegistry(3);
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<Command<?>> proposed = new ArrayList<>();
  private boolean refuses;

  private final VersionAgreement agreement =
      new VersionAgreement(
          members,
          memberStatus,
          this,
          new TaskGroup(time, time.lane("background")),
          VirtualLog.SILENT);

  @BeforeEach
  void threeMembers() {
    for (long id = 1; id <= 3; id++) {
      var _ =
          members.apply(
              MemberChange.ofInitialMember(id, "m" + id, List.of("http://127.0.0." + id + ":1"))
                  .encode(),
              mutations);
    }
    agreement.start();
    time.run();
  }

  @Test
  void onlyTheLeaderProposesTheVersion() {
    assertThat(proposed).isEmpty();

    lead();

    assertThat(proposed).containsExactly(new Command.ClusterVersion("3.7.0"));
  }

  @Test
  void refusedProposalIsRepeated() {
    refuses = true;
    lead();
    assertThat(members.membership().clusterVersion()).isEmpty();

    refuses = false;
    time.passMillis(500);

    assertThat(members.membership().clusterVersion()).isEqualTo("3.7.0");
  }

  @Test
  void levelRisesOnRequestOnceAllMembersKnowIt() {
    FeatureGate gate = new FeatureGate(members, this);
    announce(1, 3);
    announce(2, 3);
    assertThat(gate.require(2)).isCompletedExceptionally();
    announce(3, 2);
    assertThat(gate.require(3)).isCompletedExceptionally();
    assertThat(members.membership().level()).isEqualTo(1);

    var _ = gate.require(2);
    time.run();

    assertThat(members.membership().level()).isEqualTo(2);
  }

  @Test
  void levelNeverFalls() {
    members.raiseLevel(3, mutations);

    members.raiseLevel(2, mutations);
    announce(3, 1);

    assertThat(members.membership().level()).isEqualTo(3);
  }

  @Test
  void releaseThatDoesNotKnowTheLevelStops() {
    assertThatThrownBy(() -> members.raiseLevel(4, mutations))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("feature level 4")
        .hasMessageContaining("up to 3");
  }

  private void lead() {
    memberStatus.leadership(new Leadership(2, 1, true));
    time.run();
  }

  private void announce(long id, int level) {
    members.publish(
        new Command.MemberAttributes(id, "m" + id, List.of(), "3.7.1", level), mutations);
    time.run();
  }

  @Override
  public <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room) {
    proposed.add(command);
    if (refuses) {
      return CompletableFuture.failedFuture(new StoreException(new Reason.ProposalDropped()));
    }
    CompletableFuture<R> answer = new CompletableFuture<>();
    time.lane("apply")
        .execute(() -> {
          switch (command) {
            case Command.ClusterVersion(String version) ->
                members.agreeOnVersion(version, mutations);
            case Command.RaiseLevel(int level) -> members.raiseLevel(level, mutations);
            default -> throw new AssertionError("not about versions: " + command);
          }
          answer.complete(null);
        });
    return answer;
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> answer) {
    throw new AssertionError("versions change no configuration");
  }
}
