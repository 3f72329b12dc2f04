// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class CompactorTest {
  @AutoClose private final KernelWorld world = new KernelWorld();

  @Test
  void physicalCompactionIsAnsweredWhenTheEngineHasFreedTheRecords() {
    put("a"); // 2
    put("a"); // 3
    put("b"); // 4
    delete("b"); // 5
    put("c"); // 6
    delete("c"); // 7
    put("a"); // 8

    CompletableFuture<HeaderResult> compacted = compact(7, true);
    boolean early = compacted.isDone();
    world.done(compacted);

    assertThat(early).isFalse();
    // Compaction keeps the newest put up to the compact revision. It also keeps a tombstone at
    // exactly that revision.
    assertThat(records())
        .containsExactly(
            new RevisionKey(3, 0, false),
            new RevisionKey(7, 0, true),
            new RevisionKey(8, 0, false));
  }

  @Test
  void targetFromBeforeASnapshotDoesNotLowerItsCompactedRevision() {
    try (TestMember leader =
            TestMember.leader(new VirtualTime(), new CrashingEngine(), new MemoryEngines());
        TestMember follower =
            TestMember.follower(new VirtualTime(), new CrashingEngine(), new MemoryEngines())) {
      leader.put("a", "1", 0);
      leader.put("a", "2", 0);
      leader.compact(3, true);
      leader.settle();

      follower.receiveFrom(leader);

      assertThat(((ReplicatedState) follower.machine()).beginTrim(2).compactRevision())
          .isEqualTo(3);
    }
  }

  @Test
  void logicalCompactionIsAnsweredAtOnceAndFreesLater() {
    put("a");
    put("a");

    boolean answered = compact(3, false).isDone();
    world.time.run();
    world.time.passMillis(100);

    assertThat(answered).isTrue();
    assertThat(records()).containsExactly(new RevisionKey(3, 0, false));
  }

  @Test
  void compactionInterruptedByCrashIsFinishedAfterRestart() {
    for (int i = 0; i < 50; i++) {
      put("a");
    }
    world.time.passMillis(100);
    var _ = compact(51, false);
    int beforeFreeing = world.engine().commits();
    world.time.passMillis(1000);
    assertThat(records()).hasSize(1);

    world.crash(beforeFreeing);
    world.time.passMillis(1000);

    assertThat(records()).containsExactly(new RevisionKey(51, 0, false));
  }

  /** Scripts that look for slow compactions search the log for this line. */
  @Test
  void finishedCompactionsAreLogged() {
    putsThenCompact();
    world.time.passMillis(100);
    put("a");
    world.time.passMillis(100);

    assertThat(world.logged)
        .filteredOn(line -> line.startsWith("finished scheduled compaction"))
        .singleElement()
        .asString()
        .contains("name=compact-revision, value=3", "name=freed-records, value=1");
  }

  /** Engines that merge files reclaim space only after the deletions are durable. */
  @Test
  void deletionsBecomeDurableWithoutFurtherWrites() {
    putsThenCompact();
    long before = barriers();

    world.time.passMillis(4900);
    long early = barriers();
    world.time.passMillis(200);
    long then = barriers();
    put("a");
    world.time.passMillis(60_000);

    assertThat(early).isEqualTo(before);
    assertThat(then).isEqualTo(before + 1);
    assertThat(barriers()).as("not without compaction").isEqualTo(then);
  }

  @Test
  void compactionsInQuickSuccessionShareABarrier() {
    for (int i = 0; i < 20; i++) {
      putsThenCompact();
      world.time.passMillis(100);
    }
    long before = barriers();

    world.time.passMillis(10_000);

    assertThat(barriers()).isEqualTo(before + 1);
  }

  private void putsThenCompact() {
    put("a");
    put("a");
    world.done(compact(world.kernel().published().state().revision(), true));
  }

  private long barriers() {
    return world.kernel().flusher().barrierCount();
  }

  @Test
  void waitingForAFloorThatIsFreedAlreadyDoesNotWait() {
    put("a");
    world.done(compact(2, true));

    CompletableFuture<HeaderResult> refused = compact(2, true);

    assertThat(refused).isCompletedExceptionally();
  }

  @Test
  void manyKeysAreFreedInPieces() {
    for (int i = 0; i < 5000; i++) {
      put("key" + i);
    }
    for (int i = 0; i < 5000; i++) {
      put("key" + i);
    }

    CompletableFuture<HeaderResult> compacted = compact(10_001, true);
    world.time.passMillis(1000);

    assertThat(compacted).isCompleted();
    assertThat(records()).hasSize(5000).allMatch(key -> key.main() > 5001);
  }

  @Test
  void physicalCompactionFreesFasterBesideWrites() {
    int unhurried = millisBesideWrites(false);
    int awaited = millisBesideWrites(true);

    assertThat(unhurried).isBetween(150, 180);
    assertThat(awaited).isBetween(38, 50);
  }

  /** The time to free 5000 records while there is a put every millisecond. */
  private int millisBesideWrites(boolean physical) {
    for (int i = 0; i < 10_000; i++) {
      put("key" + physical + i % 5000);
    }
    long compactRevision = world.kernel().published().state().revision();
    var _ = compact(compactRevision, physical);
    int millis = 0;
    while (compacted() < compactRevision) {
      put("other");
      world.time.passMillis(1);
      millis++;
    }
    return millis;
  }

  private long compacted() {
    try (StorageView view = world.engine().view()) {
      return StoredNumbers.of(view).compacted();
    }
  }

  private void put(String key) {
    assertThat(
            world
                .kernel()
                .kv()
                .put(Caller.LOCAL, PutRequest.of(Bytes.utf8(key), Bytes.utf8("v")))
                .toCompletableFuture())
        .isCompleted();
  }

  private void delete(String key) {
    assertThat(
            world
                .kernel()
                .kv()
                .delete(Caller.LOCAL, new DeleteRequest(KeyRange.single(Bytes.utf8(key)), false))
                .toCompletableFuture())
        .isCompleted();
  }

  private CompletableFuture<HeaderResult> compact(long revision, boolean physical) {
    return world
        .kernel()
        .kv()
        .compact(Caller.LOCAL, new CompactRequest(revision, physical))
        .toCompletableFuture();
  }

  private List<RevisionKey> records() {
    List<RevisionKey> keys = new ArrayList<>();
    try (StorageView view = world.engine().view();
        Cursor cursor = view.scan(Tables.REVISIONS, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        keys.add(RevisionKey.parse(cursor.key()));
      }
    }
    return keys;
  }
}
