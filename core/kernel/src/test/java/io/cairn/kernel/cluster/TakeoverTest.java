// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.Command;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.ForcibleConsensus.StoredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Member 1 is forced. */
final class TakeoverTest {
  private static final long CLUSTER = 7;
  private static final long ATTEMPT = 50;
  private static final Position END = new Position(3, 20);

  private final MemberRegistry registry = new MemberRegistry();

  private void start(long id, boolean learner) {
    List<String> urls = List.of("http://m" + id);
    assertThat(registry.apply(MemberChange.add(id, urls, learner, 9).encode(), new ArrayList<>()))
        .isNull();
    registry.publish(new Command.MemberAttributes(id, "m" + id, urls, "", 1), new ArrayList<>());
  }

  private Takeover among(int voters, ConfigurationChange... uncommitted) {
    for (long id = 1; id <= voters; id++) {
      start(id, false);
    }
    var log = new StoredLog(END, List.of(), List.of(uncommitted), Map.of(2L, 22L), false);
    return new Takeover(CLUSTER, 1, ATTEMPT, 5, registry, log);
  }

  private ClusterDescription silent(long id) {
    return new ClusterDescription(CLUSTER, id, registry.membership());
  }

  private ClusterDescription peer(long id, Position end, boolean hasLeader, long attempt) {
    return silent(id).with(new ClusterDescription.Standing(end, hasLeader, attempt));
  }

  @Test
  void leaderNewerLogAndUnknownStateAreObjections() {
    Takeover takeover = among(5);

    assertThat(takeover.findObjection(List.of(peer(2, END, false, 0)))).isEmpty();
    assertThat(takeover.findObjection(List.of(peer(2, END, true, 0))).orElseThrow())
        .contains("m2", "has a leader");
    assertThat(
            takeover.findObjection(List.of(peer(2, new Position(4, 19), false, 0))).orElseThrow())
        .contains("m2", "newer log");
    assertThat(takeover.findObjection(List.of(silent(2)))).isPresent();
  }

  @Test
  void majorityThatIsBetweenLeadersIsAnObjection() {
    assertThat(among(3).findObjection(List.of(peer(2, END, false, 0))).orElseThrow())
        .contains("majority");
  }

  @Test
  void exactlyOneOfTwoForcedMembersWins() {
    Takeover takeover = among(4);

    assertThat(takeover.findObjection(List.of(peer(2, END, false, ATTEMPT - 1)))).isPresent();
    assertThat(takeover.findObjection(List.of(peer(2, END, false, ATTEMPT + 1)))).isEmpty();
    assertThat(takeover.outranks(peer(2, END, false, ATTEMPT + 1))).isTrue();
  }

  @Test
  void halfOfTheVotersLosesNothing() {
    start(9, true);
    Takeover takeover = among(4);

    assertThat(takeover.losesNothing(List.of(peer(2, END, false, 0)))).isTrue();
    assertThat(takeover.losesNothing(List.of(peer(9, END, false, 0)))).isFalse();
  }

  @Test
  void uncommittedAdditionMayHaveTakenEffect() {
    Takeover takeover = among(2, MemberChange.add(3, List.of("http://m3"), false, 0).encode());

    assertThat(takeover.losesNothing(List.of())).isFalse();
    assertThat(takeover.others()).hasSize(2);
  }

  @Test
  void changesLeaveOneMemberAndRecordWhatItKept() {
    Takeover takeover = among(2);

    takeover
        .changes()
        .forEach(change -> assertThat(registry.apply(change, new ArrayList<>())).isNull());

    assertThat(registry.membership().configuration().voters()).containsExactly(1L);
    assertThat(registry.awaitsRaise()).isTrue();
    assertThat(registry.forcedRemovals())
        .hasSize(2)
        .hasEntrySatisfying(
            2L,
            record -> {
              assertThat(record.incarnation()).isEqualTo(22);
              assertThat(record.kept()).isEqualTo(END);
              assertThat(ForcedRemoval.decode(record.encode())).isEqualTo(record);
            });
  }
}
