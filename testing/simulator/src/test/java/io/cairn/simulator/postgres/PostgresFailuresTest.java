// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensuspostgres.engine.JournalConsensus;
import io.cairn.consensuspostgres.engine.SeenFile;
import io.cairn.kernel.request.PendingResult;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the engine reacts when the database, the peer network or the state machine fails. */
final class PostgresFailuresTest implements SharedSurroundings {
  private static final int COMMAND_BYTES = 16 << 10;
  private static final Bytes PART = Bytes.of(new byte[256 << 10]);
  private static final int PARTS = 200;

  private final VirtualTime time = new VirtualTime();
  private final VirtualNetwork network = new VirtualNetwork(time);
  private final ConsensusFixture fixture = new SimulatedPostgres().forCluster(this);
  private final List<CountingMember> members = new ArrayList<>();
  private boolean isDatabaseUp = true;

  @Test
  void leadershipMovesOnceToTheVoterThatMostVotersReach() {
    network.cut(2, 1, true);
    startWithFirstAsLeader();
    long term = leadership().term();

    time.passMillis(60_000);

    assertThat(leadership()).isEqualTo(new Leadership(term + 1, 3, false));
    assertThat(members).allMatch(member -> member.engine.problems().isEmpty());
  }

  @Test
  void leaderThatNoVoterReachesIsReplacedAndIsNotReady() {
    network.cut(2, 1, true);
    network.cut(3, 1, true);
    network.cut(1, 2, true);
    network.cut(1, 3, true);
    startWithFirstAsLeader();
    long term = leadership().term();

    time.passMillis(60_000);

    assertThat(leadership().leader()).isIn(2L, 3L);
    assertThat(leadership().term()).isEqualTo(term + 1);
    assertThat(first().engine.problems())
        .extracting(HealthCheck.Problem::severity)
        .containsExactly(HealthCheck.Severity.FAILURE);
  }

  @Test
  void leaderTransfersLeadershipAfterItsApplyLaneHasFailed() {
    startWithFirstAsLeader();
    first().failsOnce = true;
    first().engine.propose(new PendingResult<>(Bytes.utf8("command")));
    assertThatThrownBy(() -> time.passMillis(100)).hasMessageContaining("disk is full");

    CompletionStage<Void> transfer = first().engine.transferLeadership(2);
    time.passMillis(500);

    assertThat(transfer).isCompleted();
    assertThat(leadership().leader()).isEqualTo(2);
  }

  @Test
  void outageMakesTheStateDurable() {
    startWithFirstAsLeader();

    isDatabaseUp = false;
    time.passMillis(3_000);

    assertThat(first().durableIndex()).isPositive().isEqualTo(first().applied);
  }

  @Test
  void progressSurvivesAPowerCutAfterASecond() throws IOException {
    startWithFirstAsLeader();

    time.passMillis(1_000);

    assertThat(SeenFile.find(first().disk.afterPowerCut()).orElseThrow().index())
        .isEqualTo(first().applied);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void writesOfAnyMemberLetTheUploadOfASnapshotOutrunThem(int writer) {
    startWithFirstAsLeader();
    time.passMillis(10_000); // The virtual network delivers nothing while the clock is negative.
    Bytes command = Bytes.of(new byte[COMMAND_BYTES]);
    long begun = first().applied;

    for (int millis = 0; first().parts < PARTS; millis++) {
      assertThat(millis).as("the virtual time until the snapshot is stored").isLessThan(1000);
      for (int i = 0; i < 32; i++) {
        members.get(writer).engine.propose(new PendingResult<>(command));
      }
      time.passMillis(1);
    }

    long snapshotBytes = (long) PARTS * PART.length();
    assertThat((first().applied - begun) * COMMAND_BYTES)
        .isBetween(snapshotBytes / 8, snapshotBytes / 3);
  }

  private void startWithFirstAsLeader() {
    start(1);
    assertThat(time.runUntil(() -> leadership().self(), 5_000)).isTrue();
    start(2);
    start(3);
    for (int i = 0; i < 3; i++) {
      time.passMillis(300);
      network.connectAll();
    }
  }

  private void start(long id) {
    List<ConfigurationChange> founders =
        LongStream.rangeClosed(1, 3)
            .mapToObj(each ->
                new ConfigurationChange(ConfigurationChange.Kind.ADD_VOTER, each, Bytes.EMPTY))
            .toList();
    VirtualDisk disk = new VirtualDisk();
    Consensus engine =
        fixture.member(
            new ConsensusOptions(
                7, id, id, 1, founders, 100, 1_000, true, 5_000, 1 << 20, 100, 0, false, true),
            new Surroundings(
                disk,
                time,
                time,
                time.newRng(),
                VirtualLog.SILENT,
                AssertionError::new,
                network.endpoint(id, id, 1)));
    CountingMember member = new CountingMember((JournalConsensus) engine, disk);
    members.add(member);
    engine.start(member);
  }

  private CountingMember first() {
    return members.getFirst();
  }

  private Leadership leadership() {
    return first().engine.status().leadership();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    time.after(delayNanos, task);
  }

  @Override
  public Rng newRng() {
    return time.newRng();
  }

  @Override
  public boolean reaches(long member) {
    return isDatabaseUp;
  }

  @Override
  public boolean hasFaults() {
    return false;
  }

  /** A member whose state is only its applied index. */
  private static final class CountingMember implements StateMachine {
    final JournalConsensus engine;
    final VirtualDisk disk;
    long applied;
    long durable;
    boolean failsOnce;
    int parts;

    CountingMember(JournalConsensus engine, VirtualDisk disk) {
      this.engine = engine;
      this.disk = disk;
    }

    @Override
    public AppliedPoint appliedPoint() {
      return AppliedPoint.ZERO;
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
      if (failsOnce) {
        failsOnce = false;
        throw new IllegalStateException("the disk is full");
      }
      applied = entries.getLast().index();
    }

    @Override
    public boolean applyChange(CommittedEntry entry, ConfigurationChange change) {
      applied = entry.index();
      return true;
    }

    @Override
    public void leadership(Leadership leadership) {}

    @Override
    public SnapshotSource sendSnapshot(Bytes resumeFrom) {
      return new SnapshotSource() {
        @Override
        public @Nullable Bytes next() {
          return ++parts < PARTS ? PART : null;
        }

        @Override
        public boolean fallsBehind() {
          return false;
        }

        @Override
        public AppliedPoint point() {
          ConsensusStatus status = engine.status();
          return new AppliedPoint(applied, status.leadership().term(), status.configuration());
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public SnapshotSink receiveSnapshot() {
      throw new AssertionError("no member falls behind the log");
    }

    @Override
    public long durableIndex() {
      return durable;
    }

    @Override
    public void makeDurable() {
      durable = applied;
    }

    @Override
    public void committed(long index, Bytes payload) {}

    @Override
    public void beginMakingDurable() {
      makeDurable();
    }

    @Override
    public long revision() {
      return 0;
    }

    @Override
    public boolean appliesBeforeLogged() {
      return false;
    }

    @Override
    public void logged(long index) {}
  }
}
