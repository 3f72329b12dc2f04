// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.lease.MonitoredMember;
import io.cairn.kernel.peer.PeerResponse.Serving;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Availability.State;
import io.cairn.spi.plugin.HealthCheck.Problem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first five rows of the package's table, on a follower. An election timeout is a second. */
final class AvailabilityMonitorTest {
  private static final long TERM = 2;
  private static final Serving SERVING_LEADER = new Serving(true, false, true, TERM);
  private static final Serving NO_BETTER = new Serving(false, false, false, TERM);
  private static final Serving BUSY_LEADER = new Serving(false, false, true, TERM);

  private final MonitoredMember member = new MonitoredMember();

  @BeforeEach
  void follow() {
    member.follow(TERM, 2);
  }

  @Test
  void memberThatIsCutOffIsUnavailableAfterAnElectionTimeout() {
    member.delayLog(60_000);

    assertThat(member.after(1_000)).isEqualTo(Availability.FULL);
    assertThat(member.after(200)).isEqualTo(new Availability(State.UNAVAILABLE, false, false));
    assertThat(member.check.problems()).map(Problem::what).allMatch(s -> s.contains("majority"));
  }

  @Test
  void removedMemberDoesNotAdviseATakeover() {
    member.remove();
    member.delayLog(60_000);

    assertThat(member.after(1_200).state()).isEqualTo(State.UNAVAILABLE);
    assertThat(member.check.problems())
        .singleElement()
        .asString()
        .contains("has been removed")
        .doesNotContain("--force-new-cluster");
  }

  @Test
  void memberWaitsWhileAMajorityRespondsAndIsNoBetterOff() {
    member.reports.put(3L, NO_BETTER);
    member.follow(TERM, 0);
    member.delayLog(60_000);

    assertThat(member.after(2_900)).isEqualTo(Availability.FULL);
    assertThat(member.after(200)).isEqualTo(new Availability(State.SERVING, true, true));
  }

  @Test
  void stuckMemberForwardsRenewalsAndStaysAwayWhileTheOthersElect() {
    member.reports.put(2L, SERVING_LEADER);
    member.stopApplying();

    assertThat(member.after(1_000)).isEqualTo(Availability.FULL);
    assertThat(member.after(200)).isEqualTo(new Availability(State.UNAVAILABLE, false, true));
    member.reports.put(2L, NO_BETTER);
    assertThat(member.after(5_000).state()).isEqualTo(State.UNAVAILABLE);
    member.resumeApplying();
    assertThat(member.after(300)).isEqualTo(Availability.FULL);
    assertThat(member.check.problems()).isEmpty();
  }

  @Test
  void longCommandSendsRequestsAwayOnlyLongAfterAPeerHasFinishedIt() {
    member.reports.put(2L, BUSY_LEADER);
    member.stopApplying();
    member.isInLongCommand = true;
    assertThat(member.after(60_000)).isEqualTo(Availability.FULL);

    member.reports.put(2L, SERVING_LEADER);

    assertThat(member.after(3_000)).isEqualTo(Availability.FULL);
    assertThat(member.after(300)).isEqualTo(new Availability(State.BEHIND, false, true));
    member.reports.put(2L, BUSY_LEADER);
    assertThat(member.after(300)).isEqualTo(Availability.FULL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hangingDiskSendsRequestsAwayIfAPeerServes(boolean peerServes) {
    member.reports.put(2L, peerServes ? SERVING_LEADER : BUSY_LEADER);
    member.loggedIndex = 0;

    assertThat(member.after(1_500)).isEqualTo(Availability.FULL);
    assertThat(member.after(200).state()).isEqualTo(peerServes ? State.BEHIND : State.SERVING);
    member.loggedIndex = Long.MAX_VALUE;
    assertThat(member.after(300)).isEqualTo(Availability.FULL);
  }
}
