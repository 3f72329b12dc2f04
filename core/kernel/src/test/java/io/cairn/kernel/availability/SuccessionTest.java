// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.lease.MonitoredMember;
import io.cairn.kernel.peer.PeerResponse.Serving;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An election timeout is a second, and the peers' own connections are quick. */
final class SuccessionTest {
  private static final long TERM = 2;
  private static final Serving PROMPT = new Serving(true, false, false, TERM);
  private static final Serving OFFERING = new Serving(false, true, false, TERM);
  private static final Serving NO_BETTER = new Serving(false, false, false, TERM);

  private final MonitoredMember member = new MonitoredMember();

  @ParameterizedTest
  @ValueSource(strings = {"state machine", "links"})
  void lateLeaderHandsOverAndRepeatsAFailedTransfer(String cause) {
    member.lead(TERM);
    member.reports.put(2L, NO_BETTER);
    member.reports.put(3L, cause.equals("links") ? OFFERING : PROMPT);
    if (cause.equals("links")) {
      member.delayLog(60_000);
    } else {
      member.stopApplying();
    }

    var _ = member.after(cause.equals("links") ? 3_900 : 1_900);
    assertThat(member.successors).isEmpty();
    var _ = member.after(2_900);
    assertThat(member.successors).containsExactly(3L);
    var _ = member.after(600);
    assertThat(member.successors).containsExactly(3L, 3L);
  }

  @Test
  void lateLeaderStaysIfNoPeerIsBetterOff() {
    member.lead(TERM);
    member.reports.put(2L, NO_BETTER);
    member.stopApplying();

    var _ = member.after(60_000);

    assertThat(member.successors).isEmpty();
    assertThat(member.logged).filteredOn(line -> line.contains("no member offers")).hasSize(1);
  }

  @Test
  void leaderWhoseDiskHangsStaysForAsLongAsItApplies() {
    member.lead(TERM);
    member.reports.put(2L, PROMPT);
    member.loggedIndex = 0;

    var _ = member.after(60_000);
    assertThat(member.successors).isEmpty();
    member.stopApplying();
    var _ = member.after(2_500);

    assertThat(member.successors).containsExactly(2L);
  }

  @Test
  void leaderInALongCommandOrOnLinksBelowTheTimeoutIsNotLate() {
    member.lead(TERM);
    member.reports.put(2L, PROMPT);
    member.stopApplying();
    member.isInLongCommand = true;
    member.delayLog(850);

    var _ = member.after(60_000);

    assertThat(member.successors).isEmpty();
  }

  @Test
  void followerDistrustsALateLeaderAndPausesAfterItsReplacement() {
    member.follow(TERM, 2);
    member.reports.put(3L, NO_BETTER);
    member.delayLog(1_500);

    var _ = member.after(3_000);
    assertThat(member.distrusted).isEmpty();
    var _ = member.after(400);
    assertThat(member.distrusted).containsOnly(TERM);

    member.follow(TERM + 1, 3);
    member.reports.clear();
    member.reports.put(2L, NO_BETTER);
    var _ = member.after(59_900);
    assertThat(member.distrusted).containsOnly(TERM);
    var _ = member.after(300);
    assertThat(member.distrusted).contains(TERM + 1);
  }

  @Test
  void followerWaitsLongerIfTheLeaderRespondsBesideItsLog() {
    member.follow(TERM, 2);
    member.reports.put(2L, NO_BETTER);
    member.delayLog(60_000);

    var _ = member.after(5_000);
    assertThat(member.distrusted).isEmpty();
    var _ = member.after(400);
    assertThat(member.distrusted).containsOnly(TERM);
  }

  @Test
  void leaderThatIsElectedAgainCausesNoPause() {
    member.follow(TERM, 2);
    member.reports.put(3L, NO_BETTER);
    member.delayLog(1_500);
    var _ = member.after(5_000);

    member.follow(TERM + 1, 2);
    var _ = member.after(2_500);

    assertThat(member.distrusted).contains(TERM + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"disk", "state machine", "links"})
  void followerThatIsNoBetterOffKeepsItsLeader(String cause) {
    member.follow(TERM, 2);
    member.reports.put(3L, OFFERING);
    member.delayLog(1_500);
    switch (cause) {
      case "disk" -> member.loggedIndex = 0;
      case "links" -> member.roundTripMillis = 450;
      default -> member.stopApplying();
    }

    var _ = member.after(60_000);

    assertThat(member.distrusted).isEmpty();
  }
}
