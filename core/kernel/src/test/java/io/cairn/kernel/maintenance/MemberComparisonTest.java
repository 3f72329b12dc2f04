// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Member;
import io.cairn.virtualtime.Scrape;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader and two members whose responses the test chooses. */
final class MemberComparisonTest {
  private static final long MINUTE_MILLIS = 60_000;

  private final VirtualTime time = new VirtualTime();
  private final LocalNetwork network = new LocalNetwork();
  private final List<Long> others = new ArrayList<>();
  private final List<Long> contradicted = new ArrayList<>();

  /**
   * The offset that each member adds to the correct hash. A member without a map entry does not
   * know the hash.
   */
  private final Map<Long, Integer> errors = new HashMap<>();

  private TestMember leader;
  private PeerCalls outsider;

  @BeforeEach
  void start() {
    leader = TestMember.leader(time, network, new CrashingEngine(), new MemoryEngines());
    LocalNetwork.Endpoint asking = network.join(9, "http://127.0.0.9:2380");
    asking.reach(TestMember.LEADER, List.of("http://127.0.0.1:2380"));
    outsider = new PeerCalls(asking);
    add(false);
    add(false);
  }

  private void add(boolean isLearner) {
    String url = "http://127.0.0." + (others.size() + 2) + ":2380";
    var added = leader.done(leader.kernel.cluster().add(Caller.LOCAL, List.of(url), isLearner));
    Member member =
        added.members().stream()
            .filter(one -> one.peerUrls().contains(url))
            .findFirst()
            .orElseThrow();
    others.add(member.id());
    errors.put(member.id(), 0);
    new PeerCalls(network.join(member.id(), url)).serve(request -> serve(member.id(), request));
  }

  @AfterEach
  void stop() {
    leader.close();
  }

  private CompletableFuture<PeerResponse> serve(long member, PeerRequest request) {
    if (request instanceof PeerRequest.Contradicted) {
      contradicted.add(member);
    }
    Integer error = errors.get(member);
    if (error != null && request instanceof PeerRequest.WindowHash) {
      return askLeader(request)
          .thenApply(response ->
              response instanceof PeerResponse.Hash own
                  ? new PeerResponse.Hash(own.hash() + error, own.compactRevision())
                  : response);
    }
    return CompletableFuture.completedFuture(new PeerResponse.NotNow());
  }

  private void compact() {
    leader.put("key", "value", 0);
    leader.put("key", "other", 0);
    leader.compact(leader.revision(), true);
    time.passMillis(2 * MINUTE_MILLIS);
  }

  private List<Alarm> alarms() {
    return leader
        .done(
            leader
                .kernel
                .maintenance()
                .alarm(Caller.LOCAL, Alarm.Action.GET, new Alarm(0, Alarm.Kind.CORRUPT)))
        .alarms();
  }

  @Test
  void membersWithEqualDataRaiseNoAlarm() {
    compact();

    assertThat(alarms()).isEmpty();
    assertThat(Scrape.of(leader.kernel).sum("cairn_members_equal_timestamp_seconds")).isPositive();
  }

  @Test
  void memberThatDiffersFromTheMajorityIsAtFault() {
    errors.put(others.getLast(), 1);

    compact();

    assertThat(alarms()).containsExactly(new Alarm(others.getLast(), Alarm.Kind.CORRUPT));
  }

  @Test
  void leaderCanBeAtFaultItself() {
    errors.replaceAll((_, _) -> 1);

    compact();

    assertThat(alarms()).containsExactly(new Alarm(TestMember.LEADER, Alarm.Kind.CORRUPT));
  }

  @Test
  void withoutAMajorityNoMemberIsNamed() {
    errors.put(others.getFirst(), 1);
    errors.put(others.getLast(), 2);

    compact();

    assertThat(alarms()).containsExactly(new Alarm(0, Alarm.Kind.CORRUPT));
  }

  @Test
  void memberThatDoesNotKnowTheHashIsAskedAgain() {
    errors.remove(others.getLast());
    compact();
    assertThat(alarms()).isEmpty();

    errors.put(others.getLast(), 1);
    time.passMillis(2 * MINUTE_MILLIS);

    assertThat(alarms()).containsExactly(new Alarm(others.getLast(), Alarm.Kind.CORRUPT));
  }

  @Test
  void comparisonWaitsForTheVoterThatDecidesIt() {
    errors.put(others.getFirst(), 1);
    errors.remove(others.getLast());
    compact();
    assertThat(alarms()).containsExactly(AlarmRegistry.DISPUTE);
    assertThat(contradicted).isEmpty();
    assertThat(leader.logged).filteredOn(line -> line.contains("too few voters")).hasSize(1);

    errors.put(others.getLast(), 0);
    time.passMillis(MINUTE_MILLIS);

    assertThat(alarms()).containsExactly(new Alarm(others.getFirst(), Alarm.Kind.CORRUPT));
    assertThat(contradicted).containsExactly(others.getFirst());
  }

  @Test
  void memberThatStillDiffersIsToldAgainButADisarmedAlarmStaysDisarmed() {
    errors.put(others.getLast(), 1);
    compact();
    leader.done(
        leader
            .kernel
            .maintenance()
            .alarm(Caller.LOCAL, Alarm.Action.DEACTIVATE, alarms().getFirst()));
    contradicted.clear();

    time.passMillis(MINUTE_MILLIS);

    assertThat(contradicted).containsExactly(others.getLast());
    assertThat(alarms()).isEmpty();
  }

  @Test
  void learnerIsJudgedByTheVotersAndHasNoVote() {
    errors.replaceAll((_, _) -> 1);
    add(true);

    compact();

    assertThat(alarms())
        .extracting(Alarm::memberId)
        .containsExactlyInAnyOrder(TestMember.LEADER, others.getLast());
  }

  @Test
  void allDataIsComparedAsOftenAsTheOperatorWants() {
    leader.put("key", "value", 0);
    // The next regular pass is due an hour after this one, at minute 61.
    time.passMillis(2 * MINUTE_MILLIS);
    errors.put(others.getFirst(), 1);
    time.passMillis(57 * MINUTE_MILLIS);
    assertThat(alarms()).isEmpty();

    time.passMillis(MINUTE_MILLIS + 10_000);

    assertThat(alarms()).containsExactly(new Alarm(others.getFirst(), Alarm.Kind.CORRUPT));
  }

  @Test
  void memberThatIsLeftOutOfAFullComparisonIsLogged() {
    errors.remove(others.getLast());

    time.passMillis(61 * MINUTE_MILLIS);

    assertThat(leader.logged).filteredOn(line -> line.contains("could not be compared")).hasSize(1);
  }

  @Test
  void membersWithOtherDataAreFoundBeforeOneServes() {
    leader.put("key", "value", 0);
    assertThat(leader.done(leader.kernel.findDifferingMembers())).isEmpty();

    errors.put(others.getLast(), 1);

    assertThat(leader.done(leader.kernel.findDifferingMembers())).containsExactly(others.getLast());
  }

  @Test
  void learnerComparesAndIsComparedLikeTheOthers() {
    leader.put("key", "value", 0);
    long revision = leader.revision();
    int hash = leader.hash(revision).hash();
    errors.clear();
    // Set a configuration in which this member is the learner.
    leader
        .kernel
        .memberStatus()
        .configuration(new Configuration(others, List.of(TestMember.LEADER)));

    assertThat(leader.done(leader.kernel.findDifferingMembers())).isEmpty();
    assertThat(askForContentHash(revision)).isEqualTo(new PeerResponse.Hash(hash, -1));
  }

  @Test
  void compactionOfAnEmptyStoreIsNotMistakenForADivergence() {
    compact();
    leader.delete(KeyRange.ALL);
    long revision = leader.revision();
    leader.compact(revision, true);

    assertThat(askForContentHash(revision))
        .isEqualTo(new PeerResponse.Hash(leader.hash(0).hash(), revision));
  }

  private PeerResponse askForContentHash(long revision) {
    return leader.done(askLeader(new PeerRequest.ContentHash(revision)));
  }

  private CompletableFuture<PeerResponse> askLeader(PeerRequest request) {
    return outsider.ask(TestMember.LEADER, request, 1_000_000_000).toCompletableFuture();
  }
}
