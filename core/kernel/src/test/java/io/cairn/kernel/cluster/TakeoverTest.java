// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.ClusterDescription.Standing;
import io.cairn.kernel.command.Command;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.ForcibleConsensus.StoredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
    Takeover takeover = prepare(false, uncommitted);
    takeover.heard("http://m1", takeover.describe(false));
    return takeover;
  }

  private Takeover prepare(boolean isRejected, ConfigurationChange... uncommitted) {
    var log = new StoredLog(END, List.of(), List.of(uncommitted), Map.of(2L, 22L), isRejected);
    return new Takeover(CLUSTER, 1, ATTEMPT, 5, registry, log);
  }

  private ClusterDescription silent(long id) {
    return new ClusterDescription(CLUSTER, id, registry.membership());
  }

  private ClusterDescription peer(long id, Position end, boolean hasLeader, long attempt) {
    return peer(id, new Standing(end, hasLeader, attempt, false, false));
  }

  private ClusterDescription peer(long id, Standing standing) {
    return new ClusterDescription(
        CLUSTER, id, registry.membership(), JoinMode.MANUAL, Optional.of(standing), Map.of());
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
  void majorityAtUnregisteredAddressesIsNoObjection() {
    var _ = among(3);
    Takeover takeover = prepare(false);
    ClusterDescription moved = peer(2, END, false, 0);

    takeover.heard("http://elsewhere", moved);
    Optional<String> allMoved = takeover.findObjection(List.of(moved));
    takeover.heard("http://m1", takeover.describe(false));

    assertThat(allMoved).isEmpty();
    assertThat(takeover.findObjection(List.of(moved))).as("m2 can dial m1").isPresent();
  }

  @Test
  void membersThatDoNotVoteCompleteNoMajority() {
    Takeover takeover = among(3);
    ClusterDescription abstaining = peer(2, new Standing(END, false, 0, false, true));
    assertThat(takeover.findObjection(List.of(abstaining))).isEmpty();

    Takeover ofRefusedMember = prepare(true);
    ClusterDescription voting = peer(2, END, false, 0);
    ofRefusedMember.heard("http://m2", voting);

    assertThat(ofRefusedMember.findObjection(List.of(voting))).isEmpty();
    assertThat(ofRefusedMember.findObjection(List.of(voting, peer(3, END, false, 0)))).isPresent();
  }

  @Test
  void repeatedTakeoverDescribesTheRemovalsOfTheFirst() {
    ConfigurationChange[] first = among(2).changes().toArray(ConfigurationChange[]::new);

    ClusterDescription described =
        ClusterDescription.decode(prepare(false, first).describe(false).encode());

    assertThat(described.standing()).contains(new Standing(END, false, ATTEMPT, true, false));
    assertThat(described.forcedRemovals()).containsKey(2L);
  }

  @Test
  void laterTakeoverWinsUnlessTheOtherClusterHasMovedOn() {
    var _ = among(2);
    ClusterDescription earlier = afterTakeover(1, 100);
    ClusterDescription later = afterTakeover(2, 200);
    ClusterDescription grown = afterTakeover(1, 100, add(3));
    ClusterDescription shrunk = afterTakeover(1, 100, add(3), MemberChange.remove(3));
    ClusterDescription laterGrown = afterTakeover(2, 200, add(4));

    assertThat(loserOf(earlier, later)).containsExactly(earlier);
    assertThat(loserOf(grown, later)).containsExactly(later);
    assertThat(loserOf(shrunk, later)).containsExactly(later);
    assertThat(loserOf(earlier, laterGrown)).containsExactly(earlier);
    assertThat(loserOf(grown, laterGrown)).isEmpty();
    assertThat(grown.isRivalOf(laterGrown)).isTrue();
    assertThat(grown.isRivalOf(earlier)).isFalse();
  }

  private static MemberChange add(long id) {
    return MemberChange.add(id, List.of("http://m" + id), false, 0);
  }

  private static List<ClusterDescription> loserOf(
      ClusterDescription one, ClusterDescription other) {
    return Stream.of(one, other)
        .filter(each -> each.yieldsTo(each.equals(one) ? other : one))
        .toList();
  }

  private ClusterDescription afterTakeover(long self, long millis, MemberChange... later) {
    var log = new StoredLog(END, List.of(), List.of(), Map.of(), false);
    MemberRegistry history = new MemberRegistry();
    history.replaceWith(registry);
    Stream.concat(
            new Takeover(CLUSTER, self, ATTEMPT, millis, registry, log).changes().stream(),
            Stream.of(later).map(MemberChange::encode))
        .forEach(change -> assertThat(history.apply(change, new ArrayList<>())).isNull());
    return new ClusterDescription(
        CLUSTER,
        self,
        history.membership(),
        JoinMode.MANUAL,
        Optional.empty(),
        history.forcedRemovals());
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
