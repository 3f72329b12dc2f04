// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.fakes.RunSeeds;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.MemberStopped;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A single member crashes at any disk operation, repeatedly, and loses no acknowledged entry. */
final class KillTest {
  static Stream<Long> seeds() {
    return RunSeeds.with(200);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void acknowledgedProposalsSurviveCrashes(long seed) {
    Random dice = new Random(seed);
    VirtualDisk disk = new VirtualDisk();
    List<String> answered = new ArrayList<>();
    AppliedPoint barrier = AppliedPoint.ZERO;
    List<String> state = new ArrayList<>();

    int counter = 0;
    for (int life = 0; life < 10; life++) {
      disk.stopAfter(dice.nextInt(50));
      VirtualTime lanes = new VirtualTime();
      TestMachine machine = new TestMachine(disk, barrier);
      machine.durable = barrier.index();
      List<Command> proposed = new ArrayList<>();
      AppliedPoint nextBarrier = barrier;
      List<String> stateAtBarrier = state;
      try {
        RaftConsensus consensus = member(disk, lanes, dice);
        consensus.start(machine);
        // Entries acknowledged in earlier runs are there before the first request.
        assertThat(answered).isEqualTo(retained(recovered(state, machine), answered));
        for (int step = 0; step < 40; step++) {
          switch (dice.nextInt(6)) {
            case 0, 1, 2 -> {
              Command command = new Command("c" + counter++);
              proposed.add(command);
              consensus.propose(command);
            }
            case 3 -> lanes.runNext();
            case 4 -> lanes.passMillis(dice.nextInt(300));
            default -> {
              nextBarrier = machine.point();
              stateAtBarrier = recovered(state, machine);
              machine.durable = nextBarrier.index();
            }
          }
        }
      } catch (MemberStopped e) {
        // The next run begins below.
      }
      for (Command command : proposed) {
        if (command.appliedAt != 0) {
          answered.add(command.text);
        }
      }
      barrier = nextBarrier;
      state = stateAtBarrier;
      if (dice.nextInt(3) == 0) {
        disk.processDied();
      } else {
        disk.powerFailed(dice);
      }
    }
    TestMachine last = new TestMachine(disk, barrier);
    member(disk, new VirtualTime(), dice).start(last);

    assertThat(answered).isEqualTo(retained(recovered(state, last), answered));
    assertThat(recovered(state, last)).doesNotHaveDuplicates();
  }

  /** Returns the acknowledged commands of {@code all}, in the order of the state. */
  private static List<String> retained(List<String> all, List<String> answered) {
    return all.stream().filter(answered::contains).toList();
  }

  private static List<String> recovered(List<String> state, TestMachine machine) {
    List<String> all = new ArrayList<>(state);
    all.addAll(machine.applied);
    return all;
  }

  private static RaftConsensus member(VirtualDisk disk, VirtualTime lanes, Random dice) {
    ConsensusOptions options =
        new ConsensusOptions(
            7,
            1,
            3,
            1,
            List.of(new ConfigurationChange(ConfigurationChange.Kind.ADD_VOTER, 1, Bytes.EMPTY)),
            100,
            1000,
            true,
            7000,
            1 << 20,
            1000,
            0,
            false,
            true);
    Rng rng =
        new Rng() {
          @Override
          public long next() {
            return dice.nextLong();
          }

          @Override
          public int below(int bound) {
            return dice.nextInt(bound);
          }

          @Override
          public Rng split(String label) {
            return this;
          }
        };
    return new RaftConsensus(
        options,
        RaftSizes.STANDARD.with(new WalOptions("member/wal", 8192, 2), LogCompactor.Kept.STANDARD),
        disk,
        lanes,
        lanes,
        rng,
        VirtualLog.SILENT,
        (what, cause) -> {
          throw new AssertionError(what, cause);
        },
        new VirtualNetwork().endpoint(1));
  }
}
