// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SelfRegistrationTest {
  private static final List<String> PEER = List.of("http://127.0.0.1:2380");
  private static final long OTHER = 9;
  private static final long VOTER = 8;

  @AutoClose private final KernelWorld world = new KernelWorld();

  @Test
  void memberWithTheSameUrlIsReplacedOnlyWhenItIsSilent() {
    registerAfter(PEER);
    world.time.passMillis(10_000);
    assertThat(members()).extracting(Member::id).containsExactly(OTHER);
    assertThat(world.logged).anyMatch(line -> line.contains("--initial-advertise-peer-urls"));

    world.consensus().silence(OTHER, Duration.ofSeconds(4));
    world.time.passMillis(1_000);

    assertThat(members())
        .containsExactly(
            new Member(KernelWorld.MEMBER, "m5", PEER, List.of("http://127.0.0.1:2379"), false));
  }

  @Test
  void leaderRemovesAMemberAfterTenMinutesOfSilence() {
    registerAfter(List.of("http://127.0.0.2:2380"));
    world.consensus().silence(OTHER, Duration.ofMinutes(9));
    world.time.passMillis(5_000);
    world.consensus().leads(false);
    world.consensus().silence(OTHER, Duration.ofMinutes(11));
    world.time.passMillis(5_000);
    assertThat(members()).extracting(Member::id).containsExactly(KernelWorld.MEMBER, OTHER);

    world.consensus().leads(true);
    world.time.passMillis(5_000);

    assertThat(members()).extracting(Member::id).containsExactly(KernelWorld.MEMBER);
  }

  @Test
  void memberThatReplacesALearnerIsALearner() {
    add(MemberChange.ofInitialMember(VOTER, "voter", List.of("http://127.0.0.3:2380")));
    registerAfter(
        new MemberChange(
            ConfigurationChange.Kind.ADD_LEARNER,
            new Member(OTHER, "other", PEER, List.of(), true),
            1));

    world.consensus().silence(OTHER, Duration.ofSeconds(4));
    world.time.passMillis(1_000);

    assertThat(members())
        .extracting(Member::id, Member::learner)
        .containsExactly(tuple(KernelWorld.MEMBER, true), tuple(VOTER, false));
    assertThat(members().getFirst().peerUrls()).isEqualTo(PEER);
  }

  @Test
  void silentLearnerIsNotRemoved() {
    registerAfter(MemberChange.add(OTHER, List.of("http://127.0.0.2:2380"), true, 1));

    world.consensus().silence(OTHER, Duration.ofMinutes(11));
    world.time.passMillis(5_000);

    assertThat(members())
        .extracting(Member::id, Member::learner)
        .containsExactly(tuple(KernelWorld.MEMBER, false), tuple(OTHER, true));
  }

  @Test
  void membersCanSwapTheirUrls() {
    List<String> former = List.of("http://127.0.0.2:2380");
    add(MemberChange.ofInitialMember(KernelWorld.MEMBER, "m5", former));
    registerAfter(PEER);
    world.time.passMillis(1_000);

    add(MemberChange.update(OTHER, former));
    world.time.passMillis(1_000);

    assertThat(members())
        .extracting(Member::id, Member::peerUrls)
        .containsExactly(tuple(KernelWorld.MEMBER, PEER), tuple(OTHER, former));
  }

  private void registerAfter(List<String> otherUrls) {
    registerAfter(MemberChange.ofInitialMember(OTHER, "other", otherUrls));
  }

  private void registerAfter(MemberChange other) {
    add(other);
    world.registerWith(PEER);
    world.crash(0);
  }

  private void add(MemberChange member) {
    world.consensus().proposeChange(member.encode(), new PendingResult<>(Bytes.EMPTY));
  }

  private List<Member> members() {
    return world.kernel().members().membership().members();
  }
}
