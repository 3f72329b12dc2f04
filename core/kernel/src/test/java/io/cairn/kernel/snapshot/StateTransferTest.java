// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests snapshot transfers while both members continue to work. */
final class StateTransferTest {
  @AutoClose private final TransferPair pair = new TransferPair();
  private final TestMember leader = pair.leader;
  private final TestMember follower = pair.follower;
  private final MemoryEngines engines = pair.engines;

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void receiverEqualsSenderAfterConcurrentWritesAndCompactions(long seed) {
    RandomWrites random = new RandomWrites(seed);
    random.run(leader, 150);
    follower.following().follow(leader.leading().log(), random.below(100));

    for (int round = 0; round < 4; round++) {
      AppliedPoint point = pair.transfer(leader, random);
      assertThat(follower.machine().appliedPoint()).isEqualTo(point);
      pair.assertFollowerIsAsLeader();
      random.run(leader, 60);
      follower.following().follow(leader.leading().log(), leader.leading().log().size() - 30L);
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void interruptedTransferResumes(long seed) {
    RandomWrites random = new RandomWrites(seed);
    random.run(leader, 200);
    leader.settle();

    // Each attempt sends one more part, until the transfer completes. Writes and compactions run
    // between attempts.
    boolean complete = false;
    for (int parts = 1; !complete; parts++) {
      SnapshotSink sink = follower.machine().receiveSnapshot();
      SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
      Bytes part = source.next();
      for (int i = 0; i < parts && part != null; i++) {
        sink.accept(part);
        part = source.next();
      }
      complete = part == null;
      if (complete) {
        assertThat(sink.complete()).isEqualTo(source.point());
        sink.install();
      }
      source.close();
      sink.close();
      if (!complete) {
        random.run(leader, 3);
      }
    }

    pair.assertFollowerIsAsLeader();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void transferResumesFromAnotherSender(long seed) {
    RandomWrites random = new RandomWrites(seed);
    TestMember second = pair.other(7);
    TestMember third = pair.other(8);
    List<TestMember> senders = List.of(leader, second, third);
    random.run(leader, 200);

    boolean complete = false;
    for (int turn = 0; !complete; turn++) {
      random.run(leader, 5);
      for (TestMember member : List.of(second, third)) {
        // The follower's applied entries, flushing and compaction lag by different amounts.
        long behind = random.below(20);
        member.following().follow(leader.leading().log(), leader.leading().log().size() - behind);
        if (random.oneIn(2)) {
          member.settle();
        }
      }
      TestMember sender = senders.get(random.below(senders.size()));
      SnapshotSink sink = follower.machine().receiveSnapshot();
      try (SnapshotSource source =
          sender.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES)) {
        complete =
            TransferPair.receive(sink, source, turn < 60 ? 1 + random.below(4) : Integer.MAX_VALUE);
      } finally {
        sink.close();
      }
    }

    pair.assertFollowerIsAsLeader();
  }

  @Test
  void keyCompactedDuringTransferIsMissingAtReceiver() {
    leader.put("dead", "1", 0);
    for (int i = 0; i < 50; i++) {
      leader.put("alive-" + i, "x".repeat(50), 0);
    }
    leader.settle();
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
    sink.accept(Objects.requireNonNull(source.next()));
    sink.accept(Objects.requireNonNull(source.next()));

    leader.delete(KeyRange.single(Bytes.utf8("dead")));
    leader.put("last", "1", 0);
    leader.compact(leader.revision(), true);
    TransferPair.receive(sink, source, Integer.MAX_VALUE);

    pair.assertFollowerIsAsLeader();
    assertThat(follower.content(0)).noneMatch(kv -> kv.key().equals(Bytes.utf8("dead")));
    assertThat(TransferPair.records(engines.installed())).isEqualTo(51);
  }

  @Test
  void senderWithOlderCompactionRestartsTheTransfer() {
    leader.put("dead", "1", 0);
    leader.put("filler", "x".repeat(50), 0);
    leader.delete(KeyRange.single(Bytes.utf8("dead")));
    leader.compact(leader.revision(), true);
    for (int i = 0; i < 60; i++) {
      leader.put("alive-" + i, "x".repeat(50), 0);
    }
    leader.settle();
    // None of this member's lanes runs, so it commits only when memory is full, and frees nothing.
    TestMember second = pair.other(7);
    second.following().follow(leader.leading().log(), Long.MAX_VALUE);
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
    for (int i = 0; i < 4; i++) {
      sink.accept(Objects.requireNonNull(source.next()));
    }
    source.close();
    sink.close();
    for (int i = 0; i < 60; i++) {
      leader.put("tail-" + i, "x".repeat(50), 0);
    }
    second.following().follow(leader.leading().log(), Long.MAX_VALUE);

    SnapshotSink again = follower.machine().receiveSnapshot();
    SnapshotSource other = second.transfers().send(again.resumeFrom(), TransferPair.PART_BYTES);
    TransferPair.receive(again, other, Integer.MAX_VALUE);
    other.close();

    assertThat(engines.happened).contains("discarded");
    pair.assertFollowerIsAsLeader();
    assertThat(follower.content(0)).noneMatch(kv -> kv.key().equals(Bytes.utf8("dead")));
  }

  @Test
  void recordDeletedDuringTransferIsMissingAtReceiver() {
    leader.put("dead", "1", 0);
    for (int i = 0; i < 30; i++) {
      leader.put("alive-" + i, "x".repeat(50), 0);
    }
    leader.delete(KeyRange.single(Bytes.utf8("dead")));
    leader.compact(leader.revision(), true);
    leader.put("above-the-floor", "1", 0);
    for (int i = 0; i < 60; i++) {
      leader.put("tail-" + i, "x".repeat(50), 0);
    }
    TestMember second = pair.other(7);
    second.following().follow(leader.leading().log(), Long.MAX_VALUE);
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = second.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
    sink.accept(Objects.requireNonNull(source.next()));
    sink.accept(Objects.requireNonNull(source.next()));

    // The compact revision was already set when the stream began, but the records had not been
    // freed yet.
    second.settle();
    TransferPair.receive(sink, source, Integer.MAX_VALUE);
    source.close();

    pair.assertFollowerIsAsLeader();
    assertThat(follower.content(0)).noneMatch(kv -> kv.key().equals(Bytes.utf8("dead")));
  }

  @Test
  void receiverContinuesUnfinishedCompaction() {
    for (int i = 0; i < 30; i++) {
      leader.put("key", "x".repeat(50), 0);
    }
    leader.compact(leader.revision(), true);
    for (int i = 0; i < 60; i++) {
      leader.put("tail-" + i, "x".repeat(50), 0);
    }
    TestMember second = pair.other(7);
    second.following().follow(leader.leading().log(), Long.MAX_VALUE);
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = second.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);

    TransferPair.receive(sink, source, Integer.MAX_VALUE);
    source.close();
    assertThat(TransferPair.records(engines.installed())).as("sent").isGreaterThan(61);
    follower.settle();

    assertThat(TransferPair.records(engines.installed())).isLessThanOrEqualTo(61);
    pair.assertFollowerIsAsLeader();
  }

  @Test
  void alarmsAndMembersAreTransferred() {
    RandomWrites.commit(
        leader, new Command.AlarmCommand(Alarm.Action.ACTIVATE, new Alarm(9, Alarm.Kind.CORRUPT)));
    RandomWrites.commit(leader, new Command.ClusterVersion("3.7.0"));
    leader.settle();
    SnapshotSink sink = follower.machine().receiveSnapshot();

    TransferPair.receive(
        sink,
        leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES),
        Integer.MAX_VALUE);

    var alarms = follower.done(follower.kernel.maintenance().status(Caller.LOCAL)).alarms();
    assertThat(alarms).containsExactly(new Alarm(9, Alarm.Kind.CORRUPT));
    assertThat(follower.kernel.members().membership())
        .isEqualTo(leader.kernel.members().membership());
    assertThat(follower.kernel.members().membership().clusterVersion()).isEqualTo("3.7.0");
  }

  @Test
  void senderFallsBehindFastWrites() {
    new RandomWrites(1).run(leader, 200);
    leader.settle();

    try (SnapshotSource source = leader.transfers().send(Bytes.EMPTY, TransferPair.PART_BYTES)) {
      assertThat(source.next()).isNotNull();
      for (int i = 0; !source.fallsBehind(); i++) {
        assertThat(i).as("parts").isLessThan(1000);
        assertThat(source.next()).isNotNull();
        for (int put = 0; put < 4; put++) {
          leader.put("key-" + i, "v".repeat(TransferPair.PART_BYTES / 4), 0);
        }
        leader.settle();
      }
    }
  }

  @Test
  void senderKeepsUpWithoutWrites() {
    new RandomWrites(1).run(leader, 200);
    leader.settle();

    try (SnapshotSource source = leader.transfers().send(Bytes.EMPTY, TransferPair.PART_BYTES)) {
      while (source.next() != null) {
        assertThat(source.fallsBehind()).isFalse();
      }
    }
  }
}
