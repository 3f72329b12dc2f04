// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.fakes.HandPlayedNetwork;
import io.cairn.consensusraft.fakes.PlainMachine;
import io.cairn.consensusraft.wire.SnapshotMessage;
import io.cairn.internal.LazyLane;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a sender whose receiver, member 2, is connected but never responds. */
final class SnapshotSenderTest {
  private static final long TRANSFER = 5;

  private final VirtualTime world = new VirtualTime();
  private final HandPlayedNetwork network = new HandPlayedNetwork(1);
  private final State state = new State();
  private final List<String> outcomes = new ArrayList<>();
  private final SnapshotSender sender =
      new SnapshotSender(
          new SnapshotMessenger(1, 1, network),
          state::sendSnapshot,
          new Outcomes(),
          new SnapshotTransfers.Surroundings(
              network, world, world, new OneNumber(), VirtualLog.SILENT, new TransferMetrics()),
          new LazyLane(world, "snapshot"),
          0);

  private void begin(int parts) {
    state.partsLeft = parts;
    sender.begin(2, 1);
    sender.onReady(2, new SnapshotMessage.Ready(TRANSFER, Bytes.EMPTY));
    world.run();
  }

  private void checkFor(int minutes) {
    for (int i = 0; i < minutes; i++) {
      world.passMillis(TimeUnit.MINUTES.toMillis(1));
      var _ = sender.check(world.nanos());
    }
  }

  @Test
  void receiverThatHangsOnAPartIsGivenUp() {
    begin(100);

    checkFor(10);
    boolean closedEarly = state.isClosed;
    checkFor(1);

    assertThat(closedEarly).isFalse();
    assertThat(state.isClosed).as("the engine's view is released").isTrue();
    assertThat(outcomes).containsExactly("2 at 0");
  }

  @Test
  void receiverMayTakeItsTimeToInstallACompleteState() {
    begin(3);

    checkFor(100);

    assertThat(outcomes).isEmpty();
  }

  private final class Outcomes implements SnapshotOutcomes {
    @Override
    public void sent(long member, long index) {
      outcomes.add(member + " at " + index);
    }

    @Override
    public void arrived(ReceivedSnapshot receivedSnapshot) {
      throw new AssertionError("nothing is received");
    }

    @Override
    public SnapshotPoint describe(AppliedPoint point) {
      return new SnapshotPoint(point.index(), point.term(), votersOf(1, 2));
    }
  }

  /** A stub state machine that can only send a snapshot of a few parts. */
  private static final class State implements PlainMachine, SnapshotSource {
    private int partsLeft;
    private boolean isClosed;

    @Override
    public SnapshotSource sendSnapshot(Bytes resumeFrom) {
      return this;
    }

    @Override
    public @Nullable Bytes next() {
      return partsLeft-- > 0 ? Bytes.utf8("part") : null;
    }

    @Override
    public boolean fallsBehind() {
      return false;
    }

    @Override
    public AppliedPoint point() {
      return AppliedPoint.ZERO;
    }

    @Override
    public void close() {
      isClosed = true;
    }

    @Override
    public AppliedPoint appliedPoint() {
      return AppliedPoint.ZERO;
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
      throw new AssertionError("sending a state does not change it");
    }

    @Override
    public boolean applyChange(CommittedEntry entry, ConfigurationChange change) {
      throw new AssertionError("sending a state does not change it");
    }

    @Override
    public void leadership(Leadership leadership) {
      throw new AssertionError("sending a state does not change it");
    }

    @Override
    public SnapshotSink receiveSnapshot() {
      throw new AssertionError("a sender receives no state");
    }

    @Override
    public long durableIndex() {
      return 0;
    }
  }

  private static final class OneNumber implements Rng {
    @Override
    public long next() {
      return TRANSFER;
    }

    @Override
    public int below(int bound) {
      return 0;
    }

    @Override
    public Rng split(String label) {
      return this;
    }
  }
}
