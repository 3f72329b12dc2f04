// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.inbox.Inbox.WakeUpPolicy;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.NamedLane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class InboxTest {
  private final ManualLane lane = new ManualLane();
  private final List<Object> taken = new ArrayList<>();
  private final Inbox inbox = new Inbox(lane, this::drain, 64 << 20, 100);
  private WakeUpPolicy wakeUpPolicy = new WakeUpPolicy(true, true, true);
  private int comings;

  InboxTest() {
    inbox.drained(wakeUpPolicy);
  }

  private void drain() {
    comings++;
    for (@Nullable Object item : inbox.take(Inbox.spare())) {
      if (item != null) {
        taken.add(item);
      }
    }
    inbox.drained(wakeUpPolicy);
  }

  @Test
  void idleReportIsTakenWithNextItem() {
    inbox.reportWithoutWaking("applied");
    lane.runAll();
    int before = comings;
    inbox.report("answer");
    lane.runAll();

    assertThat(before).isZero();
    assertThat(comings).isEqualTo(1);
    assertThat(taken).containsExactly("applied", "answer");
  }

  @Test
  void laneThatDefersNothingWakesForEveryReport() {
    inbox.drained(WakeUpPolicy.NONE);

    inbox.reportWithoutWaking("applied");
    lane.runAll();

    assertThat(taken).containsExactly("applied");
  }

  @Test
  void laneWakesForQueuedItemsWhenItStopsDeferring() {
    wakeUpPolicy = WakeUpPolicy.NONE;
    inbox.reportWithoutWaking("applied");
    lane.runAll();
    int before = comings;

    inbox.drained(WakeUpPolicy.NONE);
    lane.runAll();

    assertThat(before).isZero();
    assertThat(taken).containsExactly("applied");
  }

  @Test
  void proposalsWaitForAnotherItemOrFullBatch() {
    Command few = new Command("a");
    Command enough = new Command("x".repeat(Inbox.BATCH_BYTES_ENOUGH));
    inbox.offer(few, few);
    lane.runAll();
    int before = comings;
    inbox.offer(enough, enough);
    lane.runAll();

    assertThat(before).isZero();
    assertThat(taken).containsExactly(few, enough);
  }

  @Test
  void laneWakesForProposalWithoutBatching() {
    inbox.drained(new WakeUpPolicy(true, false, true));
    Command command = new Command("a");

    inbox.offer(command, command);
    lane.runAll();

    assertThat(taken).containsExactly(command);
  }

  @Test
  void readWaitsForCurrentRound() {
    RaftRequests.Read read = new RaftRequests.Read(new CompletableFuture<>());
    inbox.offer(read);
    lane.runAll();
    int before = comings;

    inbox.drained(new WakeUpPolicy(true, true, false));
    lane.runAll();

    assertThat(before).isZero();
    assertThat(taken).containsExactly(read);
  }

  @Test
  void busyClientLeavesAnEighthOfTheQueueToOthers() {
    record Write(Bytes payload, boolean isFromBusyClient) implements Proposal {
      @Override
      public void dropped(DropReason reason) {}
    }
    ToLongFunction<Write> admitted =
        write ->
            Stream.generate(() -> inbox.offer(write, write))
                .takeWhile(Inbox.Admission.TAKEN::equals)
                .count();

    assertThat(admitted.applyAsLong(new Write(Bytes.EMPTY, true))).isEqualTo(88);
    assertThat(admitted.applyAsLong(new Write(Bytes.EMPTY, false))).isEqualTo(12);
  }

  /** An item queued after the final item would never get a response. */
  @Test
  void closedInboxRefusesItems() {
    List<Boolean> offered = new ArrayList<>();
    List<Inbox> closing = new ArrayList<>();
    Lane intruding = new NamedLane("raft", _ -> offered.add(closing.getFirst().offer("late")));
    closing.add(new Inbox(intruding, () -> {}, 1, 1));
    closing.getFirst().drained(WakeUpPolicy.NONE);

    boolean first = closing.getFirst().close("stop");
    boolean second = closing.getFirst().close("stop again");

    assertThat(offered).containsExactly(false);
    assertThat(first).isTrue();
    assertThat(second).isFalse();
  }
}
