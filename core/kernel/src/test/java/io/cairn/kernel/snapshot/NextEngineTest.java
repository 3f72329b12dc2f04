// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what remains after an incoming snapshot transfer is interrupted. */
final class NextEngineTest {
  private static final int PART_BYTES = 400;

  private final TestMember leader =
      TestMember.leader(new VirtualTime(), new CrashingEngine(), new MemoryEngines());
  private final MemoryEngines engines = new MemoryEngines();
  private TestMember follower =
      TestMember.follower(new VirtualTime(), new CrashingEngine(), engines);

  @BeforeEach
  void writeState() {
    for (int i = 0; i < 50; i++) {
      leader.put("key-" + i, "x".repeat(50), 0);
    }
    leader.settle();
  }

  @AfterEach
  void closeMembers() {
    leader.close();
    follower.close();
  }

  @Test
  void remainsAreRemovedOnceLogEntriesArriveInstead() {
    receiveParts(3);
    follower.time.run();
    assertThat(engines.hasNext()).as("before the leader sends entries").isTrue();

    follower.following().follow(leader.leading().log(), 1);
    follower.time.run();

    assertThat(engines.hasNext()).isFalse();
  }

  @Test
  void transferThatEntriesHaveOvertakenLeavesNothing() {
    SnapshotSink sink = follower.machine().receiveSnapshot();
    acceptParts(sink, 3);

    follower.following().follow(leader.leading().log(), 10);
    sink.close();
    follower.time.run();

    assertThat(engines.hasNext()).isFalse();
  }

  @Test
  void remainsOfTheLastRunAreRemovedOnceLogEntriesArriveInstead() {
    receiveParts(3);
    follower.close();
    follower = TestMember.follower(new VirtualTime(), new CrashingEngine(), engines);
    assertThat(engines.hasNext()).as("after the restart").isTrue();

    follower.following().follow(leader.leading().log(), 10);
    follower.time.run();

    assertThat(engines.hasNext()).isFalse();
  }

  @Test
  void unreadableRemainsAreReplaced() {
    receiveParts(3);
    follower.close();
    follower = TestMember.follower(new VirtualTime(), new CrashingEngine(), engines);
    engines.damageNext();

    follower.receiveFrom(leader);

    assertThat(follower.revision()).isEqualTo(leader.revision());
  }

  @Test
  void transferThatFillsTheDiskGivesItsSpaceBackAndWaitsForMore() {
    engines.free = 1000L << 20;
    SnapshotSink sink = follower.machine().receiveSnapshot();
    engines.free = 0;
    engines.failNext();
    assertThatThrownBy(() -> acceptParts(sink, 3)).isInstanceOf(StorageException.Full.class);

    sink.close();

    assertThat(engines.hasNext()).isFalse();
    engines.free = 1050L << 20;
    assertThatThrownBy(() -> follower.machine().receiveSnapshot())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has 1050 MiB free")
        .hasMessageContaining("more than 1100 MiB");
    engines.free = 1200L << 20;
    follower.receiveFrom(leader);
    assertThat(follower.revision()).isEqualTo(leader.revision());
  }

  @Test
  void transferIsTriedAgainAfterAWhileAlthoughTheDiskHasNoMoreSpace() {
    engines.free = 1000L << 20;
    SnapshotSink sink = follower.machine().receiveSnapshot();
    engines.free = 0;
    engines.failNext();
    assertThatThrownBy(() -> acceptParts(sink, 3)).isInstanceOf(StorageException.Full.class);
    sink.close();
    engines.free = 1000L << 20;

    int refusals = 0;
    while (isRefused()) {
      refusals++;
      assertThat(refusals).isLessThan(1000);
    }

    assertThat(refusals).isGreaterThan(600);
  }

  private boolean isRefused() {
    try {
      follower.machine().receiveSnapshot().close();
      return false;
    } catch (IllegalStateException refusal) {
      return true;
    }
  }

  private void receiveParts(int count) {
    SnapshotSink sink = follower.machine().receiveSnapshot();
    acceptParts(sink, count);
    sink.close();
  }

  private void acceptParts(SnapshotSink sink, int count) {
    try (SnapshotSource source = leader.transfers().send(Bytes.EMPTY, PART_BYTES)) {
      for (int i = 0; i < count; i++) {
        sink.accept(Objects.requireNonNull(source.next()));
      }
    }
  }
}
