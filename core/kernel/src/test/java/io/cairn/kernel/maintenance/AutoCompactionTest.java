// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.Command.Compaction;
import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.virtual.Stores;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AutoCompactionTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;

  private static final StateStore STORE = Stores.empty();

  private final VirtualTime time = new VirtualTime();
  private final TaskGroup tasks = new TaskGroup(time, time.lane("background"));
  private final StatePublisher statePublisher = new StatePublisher(state(1));
  private final MemberStatus memberStatus = new MemberStatus(KernelOptions.defaults(1, 2), false);
  private final RecordingProposer proposer = new RecordingProposer();

  @Test
  void retentionByPeriodCompactsEveryHour() {
    start(new Retention.Period(TimeUnit.HOURS.toNanos(5)));

    // The test writes one revision per minute, so revisions measure time. As in etcd, compaction is
    // checked before the sample of that minute is taken, so the oldest sample is 1.1 periods old.
    passMinutes(5 * 60 - 1);
    assertThat(floors()).as("nothing is that old").isEmpty();

    passMinutes(1 + 3 * 60);
    assertThat(floors()).containsExactly(1L, 55L, 115L, 175L);
  }

  @Test
  void shortPeriodIsSampledTenTimes() {
    start(new Retention.Period(TimeUnit.MINUTES.toNanos(10)));

    passMinutes(30);

    assertThat(floors()).containsExactly(1L, 10L, 20L);
  }

  @Test
  void unchangedCompactRevisionIsNotProposedAgain() {
    start(new Retention.Period(TimeUnit.MINUTES.toNanos(10)));

    time.passMillis(HOUR);

    assertThat(floors()).containsExactly(1L);
  }

  @Test
  void failedCompactionIsTriedAgainAtTheNextSample() {
    start(new Retention.Period(TimeUnit.MINUTES.toNanos(10)));
    proposer.answersAtOnce = false;

    passMinutes(12);
    assertThat(floors()).as("one at a time").containsExactly(1L);
    fail(new Reason.NoLeader());
    passMinutes(1);
    assertThat(floors()).containsExactly(1L, 3L);
    fail(new Reason.Compacted(7));
    passMinutes(9);

    assertThat(floors()).as("compacted by a client instead").containsExactly(1L, 3L);
  }

  @Test
  void retentionByNumberKeepsLastRevisions() {
    start(new Retention.Revisions(100));

    publish(100);
    time.passMillis(5 * MINUTE);
    assertThat(floors()).isEmpty();

    publish(250);
    time.passMillis(5 * MINUTE);
    time.passMillis(5 * MINUTE);
    publish(300);
    time.passMillis(5 * MINUTE);
    assertThat(floors()).containsExactly(150L, 200L);
  }

  @Test
  void onlyTheLeaderCompacts() {
    start(new Retention.Revisions(10));
    publish(250);

    memberStatus.leadership(new Leadership(3, 9, false));
    time.passMillis(HOUR);
    assertThat(floors()).isEmpty();

    memberStatus.leadership(new Leadership(4, 2, true));
    time.passMillis(5 * MINUTE);
    assertThat(floors()).containsExactly(240L);
  }

  @Test
  void nothingHappensUnlessAsked() {
    start(new Retention.Everything());

    time.run();

    assertThat(time.timers()).isZero();
  }

  @Test
  void stoppedCompactionSetsNoTimerAgain() {
    start(new Retention.Revisions(10));
    publish(250);

    tasks.stop();
    time.passMillis(HOUR);

    assertThat(floors()).isEmpty();
    assertThat(time.timers()).isZero();
  }

  private void start(Retention retention) {
    memberStatus.leadership(new Leadership(2, 2, true));
    proposer.answersAtOnce = true;
    new AutoCompaction(
            retention, statePublisher, memberStatus, proposer, tasks, time, VirtualLog.SILENT)
        .start();
    time.run();
  }

  /** Advances time and publishes one revision per minute, before that minute's timers run. */
  private void passMinutes(int minutes) {
    for (int i = 0; i < minutes; i++) {
      time.passMillis(MINUTE - 1);
      publish(statePublisher.state().revision() + 1);
      time.passMillis(1);
    }
  }

  private void fail(Reason reason) {
    CompletableFuture<@Nullable Object> last = proposer.answers.getLast();
    assertThat(last).isNotDone();
    last.completeExceptionally(new StoreException(reason));
    time.run();
  }

  private List<Long> floors() {
    List<Long> floors = new ArrayList<>();
    for (Command<?> command : proposer.commands) {
      assertThat(command).isInstanceOf(Compaction.class);
      floors.add(((Compaction) command).request().revision());
    }
    return floors;
  }

  private void publish(long revision) {
    statePublisher.publish(state(revision));
  }

  private static State state(long revision) {
    return new State(
        revision,
        revision,
        1,
        -1,
        new IndexRoot(0, revision, 0, 1, 0, 0, 0, 0, 0, 0),
        new RecentLog(revision, 1 << 20).published(),
        STORE);
  }
}
