// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.log.LogPipeline;
import io.cairn.consensusraft.log.LogWork;
import io.cairn.consensusraft.log.RaftMetrics;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests log compaction on a leader. Member 2 lacks the compacted entries, and member 3 keeps up.
 */
final class LogCompactorTest {
  /** Retains sixteen 1 KiB entries, and many more while a member receives a snapshot. */
  private static final LogCompactor.Kept KEPT =
      new LogCompactor.Kept(10, 16 << 10, 512 << 10, 1 << 10);

  private final VirtualTime world = new VirtualTime(1);
  private final VirtualDisk disk = new VirtualDisk();
  private final ManualLane lane = new ManualLane();
  private final RaftCore core =
      RaftCore.start(freshMember(1, votersOf(1, 2, 3)), Settings.of(3), world.newRng());
  @AutoClose private final Wal wal;
  private final LogWork log;
  private final LogCompactor compactor;

  LogCompactorTest() throws IOException {
    wal =
        Wal.open(
            disk,
            new WalOptions("member/wal", 8192, 1),
            new WalIdentity(1, 1, 1),
            lane,
            VirtualLog.SILENT,
            0);
    log =
        new LogWork(
            wal,
            VirtualLog.SILENT,
            (what, cause) -> new AssertionError(what, cause),
            null,
            world,
            new RaftMetrics());
    TestMachine machine = new TestMachine(disk, AppliedPoint.ZERO);
    machine.durable = Long.MAX_VALUE;
    LogPipeline inline =
        new LogPipeline(
            () -> lane, () -> lane, new VirtualTime(), new Inbox(lane, () -> {}, 1 << 20, 100));
    compactor = new LogCompactor(core, machine, log, inline, KEPT);
  }

  @BeforeEach
  void lead() {
    while (core.role().kind() == Effects.RoleKind.FOLLOWER) {
      step(new Input.Tick());
    }
    receive(new Message.VoteResponse(from(3), true, true));
    receive(new Message.VoteResponse(from(3), false, true));
    write(40);
  }

  private void step(Input input) {
    Effects effects = core.step(List.of(input));
    if (effects.persist() != null) {
      log.enqueue(effects.persist());
      Input persisted = log.persist();
      if (persisted != null) {
        step(persisted);
      }
    }
    if (!effects.apply().isEmpty()) {
      step(new Input.Applied(effects.apply().getLast().index()));
    }
  }

  private void receive(Message message) {
    step(new Input.Receive(message));
  }

  private static Message.Header from(long member) {
    return new Message.Header(member, 1, 1, 0);
  }

  /** Commits {@code count} entries of 1 KiB, which member 3 acknowledges. */
  private void write(int count) {
    for (int i = 0; i < count; i++) {
      step(new Input.Propose(0, List.of(Bytes.of(new byte[1024])), List.of("put")));
      receive(new Message.AppendAccepted(from(3), core.lastIndex()));
    }
  }

  private void sent(long index) {
    compactor.sent(2, index);
    step(new Input.SnapshotDone(2, index));
  }

  @Test
  void entriesSinceASnapshotStayUntilItsReceiverHasThem() {
    compactor.pin(2);
    long snapshot = core.applied();
    write(100);
    compactor.tick();

    sent(snapshot);
    compactor.tick();
    long whileCatchingUp = wal.cutIndex();
    receive(new Message.AppendAccepted(from(2), core.lastIndex()));
    compactor.tick();

    assertThat(whileCatchingUp).isLessThanOrEqualTo(snapshot);
    assertThat(wal.cutIndex()).as("once it has caught up").isGreaterThan(snapshot + 50);
  }

  @Test
  void receiverThatVanishesIsNotWaitedForLong() {
    compactor.pin(2);
    long snapshot = core.applied();
    write(100);
    sent(snapshot);

    for (int i = 0; i < 100; i++) {
      compactor.tick();
    }
    long whileWaiting = wal.cutIndex();
    compactor.tick();

    assertThat(whileWaiting).isLessThanOrEqualTo(snapshot);
    assertThat(wal.cutIndex()).isGreaterThan(snapshot + 50);
  }
}
