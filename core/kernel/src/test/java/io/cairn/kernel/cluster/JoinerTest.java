// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The process at the address of member 3 has no log. The simulator tests complete joins. */
final class JoinerTest {
  private static final long CLUSTER = 7;
  private static final Joiner.Ids FOUNDER = new Joiner.Ids(CLUSTER, 3, List.of());
  private static final List<String> OWN = List.of(url(3));
  private static final List<String> OTHERS = List.of(url(1), url(2));
  private static final Joiner.Candidate EMPTY_FOUNDER =
      new Joiner.Candidate(OWN, OTHERS, 0, 3, Optional.of(FOUNDER), false, false);
  private static final Joiner.Candidate DAMAGED =
      new Joiner.Candidate(OWN, OTHERS, CLUSTER, 3, Optional.empty(), false, true);

  private final VirtualTime time = new VirtualTime();
  private final LocalNetwork network = new LocalNetwork();
  private final List<String> logged = new ArrayList<>();
  private final List<Long> replaced = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong(100);

  @Test
  void clusterIsFoundedOnlyWhenAllInitialMembersConfirmThatItIsNew() {
    describe(1, ClusterDescription.UNFOUNDED);
    CompletableFuture<Joiner.Ids> result = start(EMPTY_FOUNDER);
    assertThat(result).isNotDone();
    assertThat(logged)
        .singleElement()
        .asString()
        .contains("all initial members respond", url(2), "--initial-cluster");

    // This member is joining a cluster, and has not received its data yet.
    describe(2, new ClusterDescription(CLUSTER, 2, Membership.EMPTY));
    assertThat(result).isNotDone();

    describe(2, running(2, started(1), started(2), new Member(3, "m3", OWN, List.of(), false)));
    assertThat(result).isCompletedWithValue(FOUNDER);
  }

  @Test
  void twoEmptyMembersDoNotFoundAClusterThatTheThirdKnows() {
    describe(1, ClusterDescription.UNFOUNDED);
    describe(2, running(2, started(1), started(2), started(3)));

    assertThat(start(EMPTY_FOUNDER)).isNotDone();
    assertThat(logged)
        .singleElement()
        .asString()
        .contains("no leader responds", "--initial-cluster");
    assertThat(replaced).containsOnly(3L);
  }

  @Test
  void processTakesOnlyTheIdThatItHasDrawn() {
    describe(1, running(1, started(1), new Member(50, "", OWN, List.of(), true)));
    CompletableFuture<Joiner.Ids> result =
        start(new Joiner.Candidate(OWN, OTHERS, 0, 0, Optional.empty(), false, false));
    assertThat(result).isNotDone();

    describe(1, running(1, started(1), new Member(ids.get(), "", OWN, List.of(), true)));
    assertThat(result.join().memberId()).isEqualTo(ids.get());
  }

  @Test
  void memberThatAnOperatorHasAddedTakesItsId() {
    describe(1, running(1, started(1), new Member(50, "", OWN, List.of(), false)));

    assertThat(
            start(new Joiner.Candidate(OWN, OTHERS, 0, 0, Optional.empty(), true, false))
                .join()
                .memberId())
        .isEqualTo(50);
    assertThat(replaced).isEmpty();
  }

  @Test
  void directoryOfAnotherClusterIsNotReplaced() {
    describe(1, running(1, started(1), started(3)));

    assertThat(start(new Joiner.Candidate(OWN, OTHERS, 8, 3, Optional.empty(), false, false)))
        .isNotDone();
    assertThat(logged).singleElement().asString().contains("different clusters, [7, 8]");
    assertThat(replaced).isEmpty();
  }

  @Test
  void movedMemberDoesNotJoinInAdditionToItsFormerId() {
    describe(1, running(1, started(1), new Member(3, "m3", List.of(url(9)), OWN, false)));

    assertThat(start(EMPTY_FOUNDER)).isNotDone();
    assertThat(logged).singleElement().asString().contains("has the peer URLs", url(9));
  }

  @Test
  void memberThatNamesNoJoinModeGetsNoRequest() {
    describe(
        1, new ClusterDescription(CLUSTER, 1, running(1, started(1), started(3)).membership()));

    assertThat(start(EMPTY_FOUNDER)).isNotDone();
    assertThat(logged).singleElement().asString().contains("runs without --auto-rejoin");
    assertThat(replaced).isEmpty();
  }

  @Test
  void removedMemberHasASuccessorOnlyIfItsUrlsAreListedAgain() {
    PeerNetwork own = network.join(3, url(3));
    describe(
        1,
        new ClusterDescription(
            CLUSTER, 1, new Membership(List.of(started(1)), List.of(3L), "", "")));
    assertThat(Joiner.hasSuccessor(own, OTHERS, 3, OWN, 1)).isCompletedWithValue(false);

    List<Member> replacedBy = List.of(started(1), new Member(50, "m3", OWN, OWN, false));
    describe(
        1, new ClusterDescription(CLUSTER, 1, new Membership(replacedBy, List.of(3L), "", "")));
    assertThat(Joiner.hasSuccessor(own, OTHERS, 3, OWN, 1)).isCompletedWithValue(true);
  }

  @Test
  void memberThatAnOperatorHasRemovedStaysOut() {
    describe(1, afterRemoval());
    describe(2, running(2, started(1), started(3))); // This member lags.

    assertThat(start(DAMAGED)).isNotDone();
    assertThat(logged).singleElement().asString().contains("member 3 has been removed");
    assertThat(replaced).isEmpty();
  }

  @Test
  void memberContinuesAfterTheRemovalThatItHasRequested() {
    describe(1, running(1, started(1), started(3)));
    var _ = start(DAMAGED);

    describe(1, afterRemoval());

    assertThat(logged).singleElement().asString().contains("no leader responds");
  }

  private static ClusterDescription afterRemoval() {
    return new ClusterDescription(
        CLUSTER, 1, new Membership(List.of(started(1)), List.of(3L), "", ""), JoinMode.VOTER);
  }

  private CompletableFuture<Joiner.Ids> start(Joiner.Candidate candidate) {
    EventLog log =
        new VirtualLog(event -> logged.add(String.valueOf(event.fields().getFirst().value())));
    Joiner.Environment environment =
        new Joiner.Environment(
            network.join(3, url(3)),
            time,
            time.lane("join"),
            time,
            ids::incrementAndGet,
            log,
            1_000);
    CompletableFuture<Joiner.Ids> result =
        new Joiner(candidate, environment, old -> replaced.add(old.id())).start();
    time.passMillis(2_000);
    return result;
  }

  private void describe(long member, ClusterDescription description) {
    network.join(member, url(member)).describe(description::encode);
    time.passMillis(2_000);
  }

  private static ClusterDescription running(long sender, Member... members) {
    return new ClusterDescription(
        CLUSTER, sender, new Membership(List.of(members), List.of(), "", ""), JoinMode.VOTER);
  }

  private static Member started(long id) {
    return new Member(id, "m" + id, List.of(url(id)), List.of("https://m" + id + ":2379"), false);
  }

  private static String url(long id) {
    return "https://m" + id + ":2380";
  }
}
