// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.log.LogOpening;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RaftConsensusTest {
  private final VirtualDisk disk = new VirtualDisk();
  private VirtualTime lanes = new VirtualTime();
  private TestMachine machine = new TestMachine(disk, AppliedPoint.ZERO);
  private RaftConsensus consensus = member();

  private static ConsensusOptions options() {
    return new ConsensusOptions(
        7,
        1,
        3,
        1,
        List.of(change(ConfigurationChange.Kind.ADD_VOTER, 1)),
        100,
        1000,
        true,
        7000,
        1000,
        100,
        0,
        false,
        true);
  }

  private RaftConsensus member() {
    return OneMember.of(options(), disk, lanes, new VirtualNetwork().endpoint(1));
  }

  private static ConfigurationChange change(ConfigurationChange.Kind kind, long member) {
    return new ConfigurationChange(kind, member, Bytes.utf8("context"));
  }

  private void restart(TestMachine next) {
    lanes = new VirtualTime();
    machine = next;
    consensus = member();
    consensus.start(machine);
  }

  private Command propose(String text) {
    Command command = new Command(text);
    consensus.propose(command);
    return command;
  }

  @Test
  void newSingleMemberLeadsWhenStartReturns() {
    consensus.start(machine);

    assertThat(machine.leaderships).containsExactly(new Leadership(2, 1, true));
    assertThat(machine.applied).containsExactly("ADD_VOTER 1");
    assertThat(machine.point())
        .isEqualTo(new AppliedPoint(2, 2, new Configuration(List.of(1L), List.of())));
    assertThat(consensus.tryReadIndex()).isEqualTo(2);
    assertThat(consensus.status().configuration().voters()).containsExactly(1L);
  }

  @Test
  void waitingProposalsShareBatchSyncAndWakeUp() {
    consensus.start(machine);
    lanes.run();
    long syncs = disk.syncs();
    long wakeUps = lanes.tasks();

    List<Command> commands = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      commands.add(propose("c" + i));
    }
    lanes.run();

    assertThat(lanes.tasks() - wakeUps).isEqualTo(1);
    assertThat(disk.syncs() - syncs).isEqualTo(1);
    assertThat(machine.batches.getLast()).isEqualTo(50);
    assertThat(commands).extracting(command -> command.appliedAt).doesNotContain(0L).isSorted();
    assertThat(machine.applied.subList(1, 51))
        .isEqualTo(commands.stream().map(command -> command.text).toList());
  }

  @Test
  void singleMemberUsesOnlyRaftLane() {
    consensus.start(machine);
    propose("a");
    lanes.passMillis(1000);

    assertThat(lanes.lanes()).containsExactly("raft", "wal-segments");
  }

  @Test
  void entriesAreReplayedAfterRestartInNextTerm() {
    consensus.start(machine);
    Command command = propose("a");
    lanes.run();

    restart(new TestMachine(disk, AppliedPoint.ZERO));

    assertThat(command.appliedAt).isEqualTo(3);
    assertThat(machine.applied).containsExactly("ADD_VOTER 1", "a");
    assertThat(machine.point().term()).isEqualTo(3);
  }

  /** This case occurs after a restore from a backup. */
  @Test
  void logCreatedForRestoredStateContinuesBehindIt() {
    AppliedPoint point = new AppliedPoint(4, 1, new Configuration(List.of(1L), List.of()));
    LogOpening.begin(options(), OneMember.LOG, disk, lanes.lane("begin"), VirtualLog.SILENT, point);

    assertThat(consensus.truncatedIndex()).isEqualTo(4);
    restart(new TestMachine(disk, point));
    Command command = propose("a");
    lanes.run();

    assertThat(machine.applied).containsExactly("a");
    assertThat(machine.leaderships).containsExactly(new Leadership(2, 1, true));
    assertThat(command.appliedAt).isEqualTo(6);
  }

  @Test
  void existingLogIsNotReplaced() {
    consensus.start(machine);

    assertThatThrownBy(() ->
            LogOpening.begin(
                options(),
                OneMember.LOG,
                disk,
                lanes.lane("begin"),
                VirtualLog.SILENT,
                new AppliedPoint(4, 1, new Configuration(List.of(1L), List.of()))))
        .isInstanceOf(ConsensusException.class)
        .hasMessage("a log already exists");
  }

  /** After a crash under load, the entries to replay may not fit in the heap. */
  @Test
  void moreEntriesThanStayInMemoryAreReplayedInOrder() {
    consensus.start(machine);
    List<String> large = IntStream.range(0, 20).mapToObj(i -> i + "x".repeat(900)).toList();
    for (String text : large) {
      propose(text);
      lanes.run();
    }

    lanes = new VirtualTime();
    machine = new TestMachine(disk, AppliedPoint.ZERO);
    LogCompactor.Kept little = LogCompactor.Kept.of(5000, 2000);
    consensus = OneMember.of(options(), little, disk, lanes, new VirtualNetwork().endpoint(1));
    consensus.start(machine);

    assertThat(machine.applied.subList(1, 21)).isEqualTo(large);
    assertThat(machine.batches).as("in several parts").hasSizeGreaterThan(2);
  }

  @Test
  void replayBeginsAfterAppliedIndex() {
    consensus.start(machine);
    propose("a");
    lanes.run();
    AppliedPoint kept = machine.point();
    propose("b");
    lanes.run();

    restart(new TestMachine(disk, kept));

    assertThat(machine.applied).containsExactly("b");
  }

  @Test
  void proposalsBeyondTheBoundAreRefusedUntilSomeAreApplied() {
    consensus.start(machine);
    for (int i = 0; i < 100; i++) {
      propose("c" + i);
    }

    Command refused = propose("one too many");
    lanes.run();
    Command taken = propose("again");
    lanes.run();

    assertThat(refused.dropped).isEqualTo(DropReason.OVERLOADED);
    assertThat(taken.appliedAt).isPositive();
  }

  @Test
  void byteBoundApplies() {
    consensus.start(machine);
    propose("x".repeat(900));

    Command refused = propose("y".repeat(101));
    lanes.run();

    assertThat(refused.dropped).isEqualTo(DropReason.OVERLOADED);
  }

  @Test
  void proposalLargerThanSegmentIsRefused() {
    consensus.start(machine);

    Command refused = propose("x".repeat(20_000));
    lanes.run();

    assertThat(refused.dropped).isEqualTo(DropReason.OVERLOADED);
  }

  @Test
  void changeLargerThanSegmentIsRefused() {
    consensus.start(machine);
    Bytes context = Bytes.utf8("x".repeat(20_000));
    Command refused = new Command("large change");

    consensus.proposeChange(
        new ConfigurationChange(ConfigurationChange.Kind.ADD_LEARNER, 9, context), refused);
    lanes.run();

    assertThat(refused.dropped).isEqualTo(DropReason.OVERLOADED);
  }

  @Test
  void failedSyncEndsProcessBeforeApplying() {
    consensus.start(machine);
    disk.failSyncs(true);

    Command command = propose("a");

    assertThatThrownBy(lanes::run).isInstanceOf(AssertionError.class);
    assertThat(command.appliedAt).isZero();
    assertThat(command.dropped).isNull();
  }

  @Test
  void addingLearnerMovesWorkToLanesAndRemovalMovesItBack() {
    consensus.start(machine);
    Command add = new Command("add");
    consensus.proposeChange(change(ConfigurationChange.Kind.ADD_LEARNER, 9), add);
    lanes.run();
    Command split = propose("split");
    lanes.run();
    List<String> lanesInCluster = List.copyOf(lanes.lanes());
    Command remove = new Command("remove");
    consensus.proposeChange(change(ConfigurationChange.Kind.REMOVE, 9), remove);
    lanes.run();
    lanes.passMillis(300);
    long wakeUps = lanes.tasks();
    Command alone = propose("alone");
    lanes.run();

    assertThat(lanesInCluster).contains("log", "apply");
    assertThat(List.of(add, split, remove, alone))
        .extracting(command -> command.appliedAt)
        .doesNotContain(0L)
        .isSorted();
    assertThat(lanes.tasks() - wakeUps).isEqualTo(1);
    assertThat(consensus.status().configuration().learners()).isEmpty();
  }

  @Test
  void secondPendingChangeIsRefused() {
    consensus.start(machine);
    Command first = new Command("first");
    Command second = new Command("second");

    consensus.proposeChange(change(ConfigurationChange.Kind.ADD_LEARNER, 9), first);
    consensus.proposeChange(change(ConfigurationChange.Kind.ADD_LEARNER, 8), second);
    lanes.run();

    assertThat(first.appliedAt).isPositive();
    assertThat(second.dropped).isEqualTo(DropReason.CHANGE_REFUSED);
  }

  @Test
  void proposalsAndReadsTimeOutWithoutQuorum() {
    consensus.start(machine);
    consensus.proposeChange(change(ConfigurationChange.Kind.ADD_VOTER, 9), new Command("add"));
    lanes.run();
    Command inLog = propose("in the log");
    lanes.run();
    CompletableFuture<Long> read = consensus.readIndex().toCompletableFuture();
    long atOnce = consensus.tryReadIndex();
    lanes.passMillis(2500);
    Command leaderless = propose("no leader");
    lanes.passMillis(8000);

    assertThat(atOnce).isEqualTo(Consensus.NO_INDEX);
    assertThat(inLog.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(leaderless.dropped).isEqualTo(DropReason.NO_LEADER);
    assertThat(read)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(ConsensusException.class);
    assertThat(machine.leaderships.getLast().self()).isFalse();
  }

  @Test
  void singleMemberAnswersReadsAtOnce() {
    consensus.start(machine);
    propose("a");
    lanes.run();

    CompletableFuture<Long> read = consensus.readIndex().toCompletableFuture();
    lanes.run();

    assertThat(read).isCompletedWithValue(3L);
    assertThat(consensus.tryReadIndex()).isEqualTo(3);
  }

  @Test
  void idleLogIsSealedOnce() {
    consensus.start(machine);
    propose("a");
    lanes.run();
    lanes.passMillis(250);
    long syncs = disk.syncs();

    lanes.passMillis(5000);

    assertThat(disk.syncs()).isEqualTo(syncs);
  }

  @Test
  void logIsCompactedUpToDurableState() {
    consensus.start(machine);
    for (int i = 0; i < 3000; i++) {
      propose("command " + i);
      lanes.run();
    }
    long before = disk.paths().size();
    machine.durable = machine.point().index() - 10;
    AppliedPoint durable = new AppliedPoint(machine.durable, 2, machine.point().configuration());
    lanes.passMillis(500);
    long after = disk.paths().size();

    restart(new TestMachine(disk, durable));

    assertThat(after).isLessThan(before / 2);
    assertThat(machine.applied).hasSize(10);
  }

  @Test
  void stateAheadOfLogIsRefused() {
    consensus.start(machine);
    AppliedPoint ahead = new AppliedPoint(50, 2, machine.point().configuration());

    assertThatThrownBy(() -> restart(new TestMachine(disk, ahead)))
        .isInstanceOf(ConsensusException.class)
        .hasMessageContaining("the log ends at entry 2");
  }

  /**
   * Without its storage a member replays the whole log, so the log must be known to be complete.
   */
  @Test
  void removedLogAndStateAreRefused() {
    consensus.start(machine);
    propose("before");
    lanes.run();
    restart(new TestMachine(disk, AppliedPoint.ZERO));
    disk.paths().stream().filter(path -> path.endsWith(".wal")).toList().forEach(disk::remove);

    assertThatThrownBy(() -> restart(new TestMachine(disk, AppliedPoint.ZERO)))
        .isInstanceOf(ConsensusException.class)
        .hasMessageContainingAll("entry 0", "entry 2", "committed");
  }

  @Test
  void stoppedMemberRefusesProposalsAndLogReopensWithoutLoss() {
    consensus.start(machine);
    Command before = propose("before");
    CompletableFuture<Void> stopped = consensus.beginStop();
    Command after = propose("after");
    lanes.run();

    restart(new TestMachine(disk, AppliedPoint.ZERO));

    assertThat(stopped).isCompleted();
    assertThat(before.appliedAt).isEqualTo(3);
    assertThat(after.dropped).isEqualTo(DropReason.STOPPED);
    assertThat(machine.applied).containsExactly("ADD_VOTER 1", "before");
  }

  @Test
  void allStopCallsWaitForTheEnd() {
    consensus.start(machine);
    CompletableFuture<Void> first = consensus.beginStop();
    CompletableFuture<Void> second = consensus.beginStop();
    boolean atOnce = second.isDone();

    lanes.run();

    assertThat(atOnce).isFalse();
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void leadershipIsNotTransferredToLearner() {
    consensus.start(machine);

    CompletableFuture<Void> transfer = consensus.transferLeadership(5).toCompletableFuture();
    lanes.run();

    assertThat(transfer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("5 is not a voter");
  }
}
