// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class EngineQuotaTest {
  private static final long QUOTA = 10_000;
  private static final Alarm ALARM = new Alarm(KernelWorld.MEMBER, Alarm.Kind.NOSPACE);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<Void>> reclaims = new ArrayList<>();
  private final AlarmRegistry alarms = new AlarmRegistry();
  private final SizedEngine engine = new SizedEngine();
  private final RecordingProposer proposer = new RecordingProposer();
  private final EngineQuota quota = quota(QUOTA);

  @Test
  void costMayNotReachTheQuota() {
    engine.size = new StorageSize(Long.MAX_VALUE, 9_000);
    quota.refresh();
    time.run();

    assertThat(quota.exceededBy(1_000)).as("reaching it is too much").isNotNull();
    assertThat(quota.exceededBy(999)).isNull();
    assertThat(quota.exceededBy(0)).as("what costs nothing is never too much").isNull();
  }

  @Test
  void admittedWritesCountUntilEngineReportsThem() {
    time.run();

    assertThat(quota.exceededBy(6_000)).isNull();
    assertThat(quota.exceededBy(6_000)).isNotNull();

    engine.size = new StorageSize(Long.MAX_VALUE, 3_000);
    time.passMillis(100);
    assertThat(quota.exceededBy(6_000)).as("it took less than it cost").isNull();
  }

  @Test
  void engineSizeIsNotSampledWithoutWrites() {
    time.run();
    assertThat(quota.exceededBy(1)).isNull();
    time.passMillis(1_000);
    int asked = engine.asked;

    time.passMillis(60_000);

    assertThat(engine.asked).isEqualTo(asked);
    assertThat(time.timers()).isZero();
  }

  @Test
  void nearTheQuotaTheEngineIsWatchedSoThatSpaceIsNoticed() {
    engine.size = new StorageSize(Long.MAX_VALUE, QUOTA);
    quota.refresh();
    time.run();
    assertThat(quota.exceededBy(1)).isNotNull();

    engine.size = new StorageSize(Long.MAX_VALUE, 10);
    time.passMillis(200);

    assertThat(quota.exceededBy(1)).isNull();
  }

  @Test
  void callersShareOneAlarmAndAreRefusedWhenItIsRaised() {
    engine.size = new StorageSize(Long.MAX_VALUE, QUOTA);
    quota.refresh();
    time.run();

    CompletableFuture<Void> first = quota.exceededBy(1);
    CompletableFuture<Void> second = quota.exceededBy(1);

    assertThat(proposer.commands)
        .containsExactly(new Command.AlarmCommand(Alarm.Action.ACTIVATE, ALARM));
    assertThat(first).isNotNull().isNotDone();
    proposer.answers.getFirst().complete(null);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void callerIsRefusedEvenIfTheAlarmCannotBeRaised() {
    engine.size = new StorageSize(Long.MAX_VALUE, QUOTA);
    quota.refresh();
    time.run();

    CompletableFuture<Void> exceeded = quota.exceededBy(1);
    proposer
        .answers
        .getFirst()
        .completeExceptionally(new StoreException(new Reason.ProposalDropped()));

    assertThat(exceeded).isNotNull().isCompleted();
  }

  @Test
  void alarmThatIsRaisedAlreadyIsNotProposedAgain() {
    engine.size = new StorageSize(Long.MAX_VALUE, QUOTA);
    quota.refresh();
    time.run();
    alarms.apply(Alarm.Action.ACTIVATE, ALARM, new ArrayList<>());

    assertThat(quota.exceededBy(1)).isNotNull().isCompleted();
    assertThat(proposer.commands).isEmpty();
  }

  /** A leader whose engine has failed still proposes until it has transferred leadership. */
  @Test
  void failedEngineRaisesNoAlarm() {
    time.run();
    assertThat(quota.exceededBy(1)).isNull();

    engine.hasFailed = true;
    time.passMillis(100);

    assertThat(quota.exceededBy(1)).isNull();
    assertThat(proposer.commands).isEmpty();
  }

  /** The member was down while the others compacted, and has caught up since. */
  @Test
  void sizeAtTheStartRaisesNoAlarmAfterTheEngineHasShrunk() {
    engine.size = new StorageSize(Long.MAX_VALUE, QUOTA);
    time.run();

    engine.size = new StorageSize(Long.MAX_VALUE, 10);
    time.passMillis(200);

    assertThat(quota.exceededBy(1)).isNull();
    assertThat(proposer.commands).isEmpty();
  }

  @Test
  void negativeQuotaIsNone() {
    EngineQuota unlimited = quota(-1);
    engine.size = new StorageSize(Long.MAX_VALUE, Long.MAX_VALUE);
    unlimited.refresh();
    time.run();

    assertThat(unlimited.exceededBy(Long.MAX_VALUE)).isNull();
  }

  @Test
  void nearTheQuotaEachCompactionIsReclaimedOnceAndWithPauses() {
    QuotaRelief relief = relief();
    long[] compacted = {5};
    quota.whenNear(left -> relief.relieve(compacted[0], left, false));
    engine.size = new StorageSize(Long.MAX_VALUE, 9_000);
    time.passMillis(1_000);
    assertThat(reclaims).isEmpty();

    engine.size = new StorageSize(Long.MAX_VALUE, 9_001);
    quota.refresh();
    time.run();
    compacted[0] = 6;
    time.passMillis(1_000);
    reclaims.getLast().complete(null);
    time.passMillis(19_000);
    assertThat(reclaims).hasSize(1);

    time.passMillis(2_000);
    assertThat(reclaims).hasSize(2);
    reclaims.getLast().complete(null);
    relief.relieve(7, 0, true);
    assertThat(reclaims).as("a full store does not pause").hasSize(3);

    reclaims.getLast().complete(null);
    time.passMillis(60_000);
    assertThat(reclaims).hasSize(3);
  }

  @Test
  void pauseEndsWhenHalfOfTheSpaceLeftIsUsed() {
    QuotaRelief relief = relief();
    relief.relieve(1, 300, false);
    time.passMillis(1_000);
    reclaims.getLast().complete(null);

    relief.relieve(2, 1_000, false);
    relief.relieve(3, 501, false);
    assertThat(reclaims).hasSize(1);
    relief.relieve(3, 500, false);
    assertThat(reclaims).hasSize(2);
  }

  private QuotaRelief relief() {
    return new QuotaRelief(
        time,
        () -> {
          reclaims.add(new CompletableFuture<>());
          return reclaims.getLast();
        });
  }

  private EngineQuota quota(long bytes) {
    TestOptions options = new TestOptions();
    options.quotaBytes = bytes;
    return new EngineQuota(
        options.build(),
        alarms,
        engine,
        proposer,
        time,
        time.lane("background"),
        VirtualLog.SILENT,
        () -> {});
  }
}
