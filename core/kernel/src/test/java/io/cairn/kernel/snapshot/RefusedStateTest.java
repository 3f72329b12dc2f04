// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests failed snapshot transfers: what the receiver refuses, and what it keeps. */
final class RefusedStateTest {
  @AutoClose private final TransferPair pair = new TransferPair();
  private final TestMember leader = pair.leader;
  private final TestMember follower = pair.follower;
  private final MemoryEngines engines = pair.engines;

  @Test
  void damagedPartIsRefusedAndTheTransferGoesOn() {
    new RandomWrites(1).run(leader, 120);
    leader.settle();

    for (int damaged = 0; ; damaged++) {
      SnapshotSink sink = follower.machine().receiveSnapshot();
      SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
      for (int i = 0; i < damaged; i++) {
        Bytes part = source.next();
        if (part == null) {
          sink.complete();
          sink.install();
          source.close();
          pair.assertFollowerIsAsLeader();
          return;
        }
        sink.accept(part);
      }
      Bytes part = source.next();
      if (part != null) {
        byte[] bytes = part.toByteArray();
        bytes[bytes.length / 2] ^= 0x10;
        assertThatThrownBy(() -> sink.accept(Bytes.of(bytes)))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("checksum");
      }
      source.close();
      sink.close();
    }
  }

  @Test
  void partsOutOfOrderAreRefused() {
    new RandomWrites(1).run(leader, 60);
    leader.settle();
    List<Bytes> parts = new ArrayList<>();
    try (SnapshotSource source = leader.transfers().send(Bytes.EMPTY, TransferPair.PART_BYTES)) {
      for (Bytes part = source.next(); part != null; part = source.next()) {
        parts.add(part);
      }
    }
    SnapshotSink sink = follower.machine().receiveSnapshot();

    assertThatThrownBy(() -> sink.accept(parts.get(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot follow");
    sink.accept(parts.get(0));
    sink.accept(parts.get(1));
    assertThatThrownBy(() -> sink.accept(parts.get(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("out of order");
    assertThatThrownBy(sink::complete).isInstanceOf(IllegalStateException.class);
    sink.close();
  }

  @Test
  void missingPartShowsInTheCount() {
    for (int i = 0; i < 60; i++) {
      leader.put("key-" + i, "value", 0);
    }
    leader.settle();
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
    sink.accept(Objects.requireNonNull(source.next()));
    source.next();
    for (Bytes part = source.next(); part != null; part = source.next()) {
      sink.accept(part);
    }
    source.close();

    assertThatThrownBy(sink::complete)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("records");
    sink.close();

    assertThat(engines.happened).endsWith("discarded");
    pair.transfer(leader, new RandomWrites(2));
    pair.assertFollowerIsAsLeader();
  }

  @Test
  void stateOfAnotherClusterIsRefused() {
    Bytes foreign = new PartFormat.Begin(1, 2, null).encode();
    SnapshotSink sink = follower.machine().receiveSnapshot();

    assertThatThrownBy(() -> sink.accept(foreign))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cluster");
    sink.close();
  }

  @Test
  void failedEngineEndsTransferButNotMember() {
    new RandomWrites(3).run(leader, 100);
    leader.settle();
    SnapshotSink sink = follower.machine().receiveSnapshot();
    SnapshotSource source = leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES);
    sink.accept(Objects.requireNonNull(source.next()));
    sink.accept(Objects.requireNonNull(source.next()));

    engines.failNext();
    assertThatThrownBy(() -> sink.accept(Objects.requireNonNull(source.next())))
        .isInstanceOf(StorageException.Full.class);
    source.close();
    sink.close();

    SnapshotSink again = follower.machine().receiveSnapshot();
    TransferPair.receive(
        again,
        leader.transfers().send(again.resumeFrom(), TransferPair.PART_BYTES),
        Integer.MAX_VALUE);
    pair.assertFollowerIsAsLeader();
  }

  @Test
  void unreadableRecordEndsTransferAndIsDiscarded() {
    Bytes begin = new PartFormat.Begin(KernelWorld.CLUSTER, TestMember.LEADER, null).encode();
    PartWriter records = new PartWriter(PartFormat.RECORDS).add(0).add(2);
    new PartFormat.Keys().write(records, new RevisionKey(2, 0, false));
    records.add(Bytes.utf8("not a record"));
    SnapshotSink sink = follower.machine().receiveSnapshot();
    sink.accept(begin);

    assertThatThrownBy(() -> sink.accept(records.finish())).isInstanceOf(RuntimeException.class);
    sink.close();

    assertThat(engines.happened).endsWith("discarded");
  }

  @Test
  void stateThatLacksASurvivorOfCompactionIsDiscarded() {
    for (int i = 0; i < 60; i++) {
      leader.put("key-" + i, "value", 0);
    }
    leader.settle();

    try (SnapshotSink sink = follower.machine().receiveSnapshot();
        SnapshotSource source =
            leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES)) {
      sink.accept(Objects.requireNonNull(source.next()));
      source.next();
      leader.put("key-0", "newer", 0);
      leader.compact(leader.revision(), true);
      leader.settle();

      assertThatThrownBy(() -> TransferPair.receive(sink, source, Integer.MAX_VALUE))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(new RevisionKey(3, 0, false).encode().toString());
    }

    assertThat(engines.happened).endsWith("discarded");
    pair.transfer(leader, new RandomWrites(2));
    pair.assertFollowerIsAsLeader();
  }

  @Test
  void receivedRecordsAfterTheLastSurvivorOfCompactionAreRemoved() {
    for (int i = 0; i < 60; i++) {
      leader.put("key", "value", 0);
    }
    leader.settle();

    try (SnapshotSink sink = follower.machine().receiveSnapshot();
        SnapshotSource source =
            leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES)) {
      sink.accept(Objects.requireNonNull(source.next()));
      sink.accept(Objects.requireNonNull(source.next()));
      leader.put("key", "newer", 0);
      leader.compact(leader.revision(), true);
      leader.settle();

      assertThat(TransferPair.receive(sink, source, Integer.MAX_VALUE)).isTrue();
    }

    assertThat(TransferPair.records(engines.installed())).isOne();
    pair.assertFollowerIsAsLeader();
  }

  @Test
  void onlyOneStateIsReceivedAtATime() {
    SnapshotSink sink = follower.machine().receiveSnapshot();

    assertThatThrownBy(() -> follower.machine().receiveSnapshot())
        .isInstanceOf(IllegalStateException.class);
    sink.close();

    follower.machine().receiveSnapshot().close();
  }

  @Test
  void stateWithWrongHashIsDiscarded() {
    new RandomWrites(1).run(leader, 50);
    leader.settle();
    SnapshotSink sink = follower.machine().receiveSnapshot();
    try (SnapshotSource source =
        leader.transfers().send(sink.resumeFrom(), TransferPair.PART_BYTES)) {
      Bytes next = source.next();
      for (Bytes part = next; part != null; part = next) {
        next = source.next();
        sink.accept(next == null ? withAnotherHash(part) : part);
      }
    }

    assertThatThrownBy(sink::complete)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("with hash");
    sink.close();

    assertThat(engines.happened).endsWith("discarded");
  }

  private static Bytes withAnotherHash(Bytes endPart) {
    WireCursor in = PartFormat.open(endPart);
    assertThat(in.varint()).isEqualTo(PartFormat.END);
    PartFormat.End end = PartFormat.End.decode(in);
    return new PartFormat.End(end.numbers(), end.count(), end.hash() ^ 1).encode();
  }
}
