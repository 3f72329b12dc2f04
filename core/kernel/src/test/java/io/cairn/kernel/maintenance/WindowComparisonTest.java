// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.Scale;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.snapshot.KernelCluster;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.virtualtime.Scrape;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three kernels whose 40 keys fill ten windows. */
final class WindowComparisonTest {
  private static final Scale WINDOWS_OF_4_KIB = new Scale(Integer.MAX_VALUE, 1 << 14, 1);
  private static final int KEYS = 40;
  private static final int PASS_MINUTES = 11;
  private static final String VALUE = "v".repeat(800);

  @AutoClose
  private final KernelCluster cluster = new KernelCluster(new CrashingEngine(), List.of());

  private final TestMember leader = cluster.leader;
  private final long secondId = cluster.add();
  private final long thirdId = cluster.add();
  private final TestMember second =
      cluster.start(secondId, new CrashingEngine(), new MemoryEngines());
  private final TestMember third =
      cluster.start(thirdId, new CrashingEngine(), new MemoryEngines());

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      leader.put("k" + i, VALUE, 0);
    }
    pass(0);
  }

  @Test
  void allMembersLearnWhenTheLastWindowWasEqual() {
    pass(PASS_MINUTES - 1);
    assertThat(equalSeconds(leader)).isZero();

    pass(1);

    assertThat(List.of(leader, second, third))
        .extracting(WindowComparisonTest::equalSeconds)
        .containsOnly(cluster.time.wallMillis() / 1000);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 4, KEYS - 1})
  @Tag("soak")
  void wrongRecordIsFoundAtEitherEndOfAWindow(int key) {
    KernelCluster.falsify(third, "k" + key);

    pass(2 * PASS_MINUTES);

    assertThat(cluster.corrupt()).containsExactly(thirdId);
    assertThat(leader.logged).filteredOn(line -> line.contains("different data")).hasSize(1);
    assertThat(equalSeconds(leader)).isZero();
  }

  @Test
  void wrongWriteIsFoundBeforeThePassReachesIt() {
    pass(1);
    leader.put("new", VALUE, 0);
    pass(0);
    KernelCluster.falsify(second, "new");

    pass(1);

    assertThat(cluster.corrupt()).containsExactly(secondId);
  }

  @Test
  void disputeLastsUntilTheDataIsEqualAgain() {
    KernelCluster.falsify(second, "k0");
    KernelCluster.falsify(third, "k1");
    pass(2 * PASS_MINUTES);
    assertThat(cluster.corrupt()).containsExactly(AlarmRegistry.DISPUTE.memberId());

    KernelCluster.falsify(second, "k0");
    KernelCluster.falsify(third, "k1");
    pass(1);

    assertThat(cluster.corrupt()).isEmpty();
  }

  @Test
  @Tag("soak")
  void idleStoreIsComparedAgainAfterAnHour() {
    pass(PASS_MINUTES);
    KernelCluster.falsify(leader, "k0");

    pass(60 - PASS_MINUTES);
    assertThat(cluster.corrupt()).isEmpty();
    pass(1);

    assertThat(cluster.corrupt()).containsExactly(TestMember.LEADER);
  }

  @Test
  void membersThatHaveFreedDifferentRecordsAreEqual() {
    leader.delete(KeyRange.prefix(Bytes.utf8("k1")));
    leader.put("k0", "other", 0);
    pass(0);
    leader.compact(leader.revision(), true);

    cluster.time.passMillis(60_000); // The followers have not applied the compaction.

    assertThat(third.compactRevision()).isNegative();
    assertThat(equalSeconds(leader)).isPositive();
  }

  @Test
  @Tag("slow")
  void silentMemberIsReportedOnceAndThePassDoesNotCount() {
    cluster.stop(thirdId);

    pass(3 * PASS_MINUTES);
    assertThat(leader.logged).filteredOn(line -> line.contains("not be compared")).hasSize(1);
    assertThat(equalSeconds(leader)).isZero();
    cluster.start(thirdId, new CrashingEngine(), new MemoryEngines());
    pass(2 * PASS_MINUTES);

    assertThat(equalSeconds(leader)).isPositive();
    assertThat(cluster.corrupt()).isEmpty();
  }

  @Test
  void nextLeaderContinuesThePass() {
    pass(PASS_MINUTES - 2);

    leader.leading().follow(secondId);
    second.machine().leadership(new Leadership(2, secondId, true));
    pass(2);

    assertThat(equalSeconds(second)).isPositive();
  }

  @Test
  void newMemberCountsAsEqualOnlyAfterAPassWithIt() {
    pass(PASS_MINUTES);
    TestMember fourth = cluster.start(cluster.add(), new CrashingEngine(), new MemoryEngines());

    pass(PASS_MINUTES - 1);
    assertThat(List.of(leader, second, fourth)).allMatch(member -> equalSeconds(member) == 0);

    pass(1);
    assertThat(List.of(leader, second, fourth)).allMatch(member -> equalSeconds(member) > 0);
  }

  private void pass(int minutes) {
    var _ =
        WINDOWS_OF_4_KIB.call(() -> {
          cluster.passMinutes(minutes);
          return minutes;
        });
  }

  private static long equalSeconds(TestMember member) {
    return (long) Scrape.of(member.kernel).sum("cairn_members_equal_timestamp_seconds");
  }
}
