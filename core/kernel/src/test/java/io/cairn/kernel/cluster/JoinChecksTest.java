// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Member 1 leads, and the process at the address of member 5 asks to replace that member. */
final class JoinChecksTest {
  private static final long STABLE = 2_000;
  private static final JoinRequest REPLACE = new JoinRequest(7, 99, 5, List.of(url(5)));

  private final List<Member> members =
      new ArrayList<>(List.of(voter(1), voter(2), voter(3), voter(4), voter(5)));
  private final Map<Long, Long> connected = new TreeMap<>(Map.of(2L, STABLE, 3L, STABLE));
  private final Map<Long, JoinMode> modes =
      new TreeMap<>(Map.of(1L, JoinMode.VOTER, 2L, JoinMode.VOTER, 3L, JoinMode.VOTER));
  private final Set<Long> damaged = new TreeSet<>();
  private long lagging;
  private int learnersMax = 2;

  @Test
  void threeHealthyVotersOfFiveAdmitAReplacementOrANewMember() {
    assertThat(refusalOf(REPLACE)).isNull();
    assertThat(refusalOf(new JoinRequest(7, 99, 0, List.of(url(6))))).isNull();
  }

  @Test
  void voterThatIsNewlyConnectedOrLaggingOrSilentIsNotHealthy() {
    connected.put(3L, STABLE - 1);
    assertThat(refusalOf(REPLACE)).contains("not a majority", "3 (m3)", "4 (m4)");
    connected.put(3L, STABLE);
    lagging = 3;
    assertThat(refusalOf(REPLACE)).contains("not a majority");
    lagging = 0;
    modes.remove(3L);
    assertThat(refusalOf(REPLACE)).contains("not a majority");
  }

  @Test
  void damagedLeaderPreventsARemovalButNoAddition() {
    damaged.add(1L);

    assertThat(refusalOf(REPLACE)).contains("not a majority", "1 (m1)");
    assertThat(refusalOf(new JoinRequest(7, 99, 0, List.of(url(6))))).isNull();
  }

  @Test
  void replacedMemberCountsAmongTheVoters() {
    members.removeIf(member -> member.id() != 1 && member.id() != 5);

    assertThat(refusalOf(REPLACE)).contains("not a majority");
  }

  @Test
  void connectedMemberIsNotReplaced() {
    connected.put(5L, 0L);

    assertThat(refusalOf(REPLACE)).contains("still connected");
    assertThat(refusalOf(new JoinRequest(7, 99, 1, List.of(url(1))))).contains("still connected");
  }

  @Test
  void requestReplacesOnlyTheMemberWithItsUrls() {
    assertThat(refusalOf(new JoinRequest(7, 99, 4, List.of(url(6))))).contains("another member");
    assertThat(refusalOf(new JoinRequest(7, 99, 0, List.of(url(5))))).contains("another member");
    assertThat(refusalOf(new JoinRequest(7, 99, 5, List.of(url(4), url(5)))))
        .contains("another member");
  }

  @Test
  void lateRequestDoesNotRemoveTheSuccessor() {
    members.set(4, new Member(98, "", List.of(url(5)), List.of(), true));

    assertThat(refusalOf(REPLACE)).contains("another member");
  }

  @Test
  void oneMemberWithoutTheOptionPreventsEveryChange() {
    modes.put(4L, JoinMode.MANUAL);

    assertThat(refusalOf(REPLACE)).contains("4 (m4) runs without --auto-rejoin");
  }

  @Test
  void joiningLearnerBlocksOthersButMayItselfBeReplaced() {
    members.add(learner(6));
    assertThat(refusalOf(REPLACE)).contains("one at a time", "member remove 6");

    members.add(learner(8));
    assertThat(refusalOf(new JoinRequest(7, 99, 6, List.of(url(6))))).isNull();
  }

  @Test
  void permanentLearnerBlocksOnlyAtTheLimit() {
    members.add(learner(6));
    modes.put(6L, JoinMode.LEARNER);
    assertThat(refusalOf(REPLACE)).isNull();

    learnersMax = 1;
    assertThat(refusalOf(REPLACE)).contains("--max-learners");
  }

  private @Nullable String refusalOf(JoinRequest request) {
    PeerHealth health =
        new PeerHealth() {
          @Override
          public long connectedNanos(long member) {
            return connected.getOrDefault(member, DISCONNECTED);
          }

          @Override
          public boolean isInSync(long member) {
            return member != lagging;
          }
        };
    return new JoinChecks(
            new Membership(members, List.of(), "", ""),
            1,
            health,
            modes,
            damaged,
            STABLE,
            learnersMax)
        .refusalOf(JoinRequest.decode(request.encode()));
  }

  private static Member voter(long id) {
    return new Member(id, "m" + id, List.of(url(id)), List.of(), false);
  }

  private static Member learner(long id) {
    return new Member(id, "m" + id, List.of(url(id)), List.of(), true);
  }

  private static String url(long id) {
    return "https://m" + id + ":2380";
  }
}
