// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.FaultyHome;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The power or the disk fails at every step of receiving and installing a snapshot. */
@Tag("slow")
final class InstallCrashTest {
  private static final int PART_BYTES = 1500;

  @TempDir Path data;

  @AutoClose
  private final TestMember leader =
      TestMember.leader(new VirtualTime(), new CrashingEngine(), new MemoryEngines());

  /** The receiving member. This object persists across the member's restarts. */
  private final class Receiver {
    final FaultyHome home;

    /** The snapshot index that the log has recorded as installed. It is durable immediately. */
    long recorded;

    TestMember life;

    Receiver(Path root) throws IOException {
      home = new FaultyHome(root, () -> recorded);
      life = open();
    }

    TestMember open() throws IOException {
      EngineDirectories engines = home.engines();
      return TestMember.follower(new VirtualTime(), engines.open(), engines);
    }

    /** Runs one transfer as a consensus engine would. */
    void receive() {
      try (SnapshotSink sink = life.machine().receiveSnapshot();
          SnapshotSource source = leader.transfers().send(sink.resumeFrom(), PART_BYTES)) {
        for (Bytes part = source.next(); part != null; part = source.next()) {
          sink.accept(part);
        }
        AppliedPoint point = sink.complete();
        home.step();
        recorded = point.index();
        sink.install();
      }
    }

    /** Begins a transfer, and abandons it. */
    void receiveParts(int count) {
      try (SnapshotSink sink = life.machine().receiveSnapshot();
          SnapshotSource source = leader.transfers().send(sink.resumeFrom(), PART_BYTES)) {
        assertThat(TransferPair.receive(sink, source, count)).isFalse();
      }
    }

    /** Stops the member and starts it again. */
    void restart(ToIntFunction<CrashingEngine> kept) throws IOException {
      try {
        life.kill();
      } catch (FaultyHome.PowerCut cut) {
        // The last barrier fails, because the power is off.
      }
      home.restore(kept);
      life = open();
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void installSurvivesPowerCutAtAnyStep(long seed) throws IOException {
    RandomWrites random = new RandomWrites(seed);
    Random kept = new Random(seed);
    random.run(leader, 60);
    leader.settle();

    boolean cut = true;
    for (int steps = 0; cut; steps++) {
      Receiver receiver = new Receiver(data.resolve("cut-" + steps));
      receiver.life.following().follow(leader.leading().log(), 10);
      receiver.life.settle();
      receiver.home.cutAfter(steps);
      cut = false;
      try {
        receiver.receive();
        receiver.life.settle();
      } catch (FaultyHome.PowerCut powerCut) {
        cut = true;
      }
      receiver.restart(engine ->
          engine.durableCommits() + kept.nextInt(engine.commits() - engine.durableCommits() + 1));

      // The log has no entries up to the recorded index, so the snapshot must be installed.
      long applied = receiver.life.machine().appliedPoint().index();
      assertThat(applied).as("after %d steps", steps).isGreaterThanOrEqualTo(receiver.recorded);
      if (receiver.recorded == 0) {
        assertThat(applied).as("after %d steps", steps).isLessThanOrEqualTo(10);
        receiver.receive();
      }
      receiver.life.following().follow(leader.leading().log(), Long.MAX_VALUE);
      receiver.life.settle();
      assertThat(receiver.life.hash(0)).isEqualTo(withHeaderOf(receiver.life));
      assertThat(receiver.life.content(0)).isEqualTo(leader.content(0));
      assertThat(receiver.home.names().stream().filter(name -> name.startsWith("engine-")))
          .as("what is left after %d steps", steps)
          .hasSize(1);
      receiver.life.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "1000, false", "1000, true"})
  void installSurvivesDiskErrorsAtAnyStep(int errors, boolean isFull) throws IOException {
    new RandomWrites(1).run(leader, 60);
    leader.settle();
    StorageException error =
        isFull
            ? new StorageException.Full("injected", new IOException())
            : new StorageException.Failed("injected", null);
    boolean hasFailed = true;
    for (int steps = 0; hasFailed; steps++) {
      Receiver receiver = new Receiver(data.resolve("error-" + steps));
      receiver.receiveParts(2);
      receiver.home.failAfter(steps, errors, error);

      StorageException failure = catchThrowableOfType(StorageException.class, receiver::receive);
      receiver.life.time.run();
      hasFailed = receiver.home.heal() < errors;

      // A member stops only if its log has recorded the snapshot. Otherwise the leader tries again.
      if (failure != null && receiver.recorded == 0) {
        receiver.receive();
      }
      // An embedded member restarts in the same process, so all of its engines must be closed.
      receiver.life.kill();
      receiver.life = receiver.open();
      assertThat(receiver.life.content(0)).as("step %d", steps).isEqualTo(leader.content(0));
      assertThat(receiver.home.names()).filteredOn(name -> name.startsWith("engine-")).hasSize(1);
      receiver.life.close();
    }
  }

  @Test
  void remainsThatCannotBeRemovedDoNotBlockTheNextTransfer() throws IOException {
    new RandomWrites(1).run(leader, 60);
    leader.settle();
    Receiver receiver = new Receiver(data);
    receiver.receiveParts(2);
    receiver.home.failAfter(0, 1, new StorageException.Failed("injected", null));

    receiver.life.following().follow(leader.leading().log(), 1);
    receiver.life.time.run();

    assertThat(receiver.home.names()).contains("engine-2");
    receiver.receive();
    assertThat(receiver.life.content(0)).isEqualTo(leader.content(0));
    receiver.life.close();
  }

  /** Consensus cannot close its transfer if its lanes have stopped first. */
  @Test
  void closingReleasesTheEngineOfAnOpenTransfer() throws IOException {
    new RandomWrites(1).run(leader, 60);
    leader.settle();
    Receiver receiver = new Receiver(data);
    var _ = receiver.life.machine().receiveSnapshot();

    receiver.life.kill();
    receiver.life = receiver.open();
    receiver.receive();

    assertThat(receiver.life.content(0)).isEqualTo(leader.content(0));
    receiver.life.close();
  }

  @Test
  void transferResumesAfterRestart() throws IOException {
    for (int i = 0; i < 300; i++) {
      leader.put("key-" + i, "value", 0);
    }
    leader.settle();
    Receiver receiver = new Receiver(data.resolve("resumed"));
    receiver.receiveParts(5);

    receiver.restart(CrashingEngine::commits);

    try (SnapshotSink sink = receiver.life.machine().receiveSnapshot()) {
      assertThat(sink.resumeFrom()).isNotEqualTo(Bytes.EMPTY);
    }
    receiver.receive();
    receiver.life.following().follow(leader.leading().log(), Long.MAX_VALUE);
    assertThat(receiver.life.content(0)).isEqualTo(leader.content(0));
    receiver.life.close();
  }

  private MaintenanceService.KvHash withHeaderOf(TestMember member) {
    var hash = leader.hash(0);
    return new MaintenanceService.KvHash(
        member.hash(0).header(), hash.hash(), hash.compactRevision(), hash.hashRevision());
  }
}
