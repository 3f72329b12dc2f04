// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryAdmissionTest {
  private static final long LIMIT = 128 << 10;
  private static final long PAGES = 4 * 4096;
  private static final int PUTS_MAX = 20_000;
  private static final long OTHER = 9;
  private static final String OTHER_URL = "http://127.0.0.9:2380";
  private static final DeleteRequest EVERYTHING = new DeleteRequest(KeyRange.ALL, false);

  @AutoClose private KernelWorld world = new KernelWorld(options(LIMIT));

  @ParameterizedTest
  @ValueSource(ints = {8, 70, 1001, 9000})
  void putsAreRefusedAtTheLimitUntilKeysAreDeletedAndCompacted(int keyBytes) {
    int first = fill(i -> put(i, keyBytes, 0));

    assertThat(index().chargedBytes()).isBetween(LIMIT - PAGES, LIMIT + PAGES);
    deleteAndCompact();

    // The tombstones of the compact revision are still there.
    assertThat(fill(i -> put(first + i, keyBytes, 0))).isGreaterThan(first / 4);
    assertThat(index().publishedBytes()).isLessThan(3 * LIMIT);
    Alarm all = new Alarm(0, Alarm.Kind.NONE);
    assertThat(
            world
                .done(world.kernel().maintenance().alarm(Caller.LOCAL, Alarm.Action.GET, all))
                .alarms())
        .isEmpty();
    assertThat(world.logged).filteredOn(line -> line.contains("memory limit")).hasSize(1);
  }

  @Test
  void smallPrefixGoesOnUntilTheReserveIsUsed() {
    long limit = 8 * LIMIT;
    world.close();
    world = new KernelWorld(options(limit));
    fill(i -> put("/queue/" + i + "k".repeat(200), 0));

    assertThat(fill(_ -> put("/app/leader", 0))).isGreaterThan(500);
    assertThat(index().chargedBytes()).isBetween(limit + limit / 40, limit + limit / 32 + 4096);
    assertThat(world.logged).anyMatch(line -> line.matches(".*memory limit.*/queue/.*"));
  }

  @Test
  void restartsGiveNoNewReserve() {
    IntFunction<PutRequest> tenants = i -> put("/" + i % 30 + "/" + i + "k".repeat(200), 0);
    int created = 0;

    for (int start = 0; start < 20; start++) {
      int first = created;
      created += fill(i -> tenants.apply(first + i));
      assertThat(world.done(world.kernel().maintenance().status(Caller.LOCAL)).reachedLimits())
          .hasSize(1);
      world.crash(world.engine().commits());
    }

    assertThat(created * 200L).isLessThan(LIMIT + LIMIT / 32);
  }

  /** Kubernetes needs a put for each compaction. */
  @Test
  void scatteredDeletionsStopNoSmallPrefix() {
    long limit = 2 * LIMIT;
    world.close();
    world = new KernelWorld(options(limit));
    IntFunction<PutRequest> puts = i -> put("/queue/%08d".formatted(i), 0);
    // Deleting a key that was not the first of its revision widens the rows of its leaf.
    int first = 0;
    for (; index().chargedBytes() < limit - PAGES; first += 2) {
      List<Operation> pair = List.of(puts.apply(first), puts.apply(first + 1));
      world.done(kv().txn(Caller.LOCAL, new TxnRequest(List.of(), pair, List.of())));
    }
    int paired = first;
    int created = paired + fill(i -> puts.apply(paired + i));

    for (int i = 1; i < created; i += 50) {
      world.done(
          kv().delete(
                  Caller.LOCAL, new DeleteRequest(KeyRange.single(puts.apply(i).key()), false)));
    }

    long cleaned = index().chargedBytes();
    assertThat(cleaned).isGreaterThan(limit + limit / 32);
    assertThat(isAdmitted(puts.apply(created))).isFalse();
    assertThat(fill(_ -> put("compact_rev_key", 0))).isGreaterThan(100);
    assertThat(index().chargedBytes()).isLessThan(cleaned + limit / 16);
  }

  @Test
  void gapsThatScatteredChangesLeaveDoNotCount() {
    Random random = new Random(2);
    List<String> keys = new ArrayList<>();
    while (index().publishedBytes() < LIMIT) {
      keys.add("/sessions/%016x%016x".formatted(random.nextLong(), random.nextLong()));
      assertThat(isAdmitted(put(keys.getLast(), 0))).isTrue();
    }

    fill(i -> put(keys.get(i) + "+", 0));

    assertThat(index().publishedBytes()).isBetween(LIMIT + LIMIT / 20, LIMIT + LIMIT / 5);
  }

  @Test
  void olderRevisionsCountUntilTheyAreCompacted() {
    fill(_ -> put(0, 8, 0));

    compact();

    assertThat(isAdmitted(put(0, 8, 0))).isTrue();
  }

  @Test
  void attachedKeysCountUntilTheirLeaseIsRevoked() {
    world.done(world.kernel().lease().grant(Caller.LOCAL, 1, 1000));
    fill(i -> put(i, 70, 1));

    world.done(world.kernel().lease().revoke(Caller.LOCAL, 1));
    compact();

    assertThat(isAdmitted(put(0, 70, 0))).isTrue();
  }

  @Test
  void onlyTransactionsThatMayPutAreRefused() {
    PutRequest refused = put(fill(i -> put(i, 70, 0)), 70, 0);
    List<Operation> nested = List.of(new TxnRequest(List.of(), List.of(), List.of(refused)));

    assertThat(world.refused(kv().txn(Caller.LOCAL, new TxnRequest(List.of(), nested, List.of()))))
        .isEqualTo(new Reason.IndexFull());
    TxnRequest deletion = new TxnRequest(List.of(), List.of(EVERYTHING), List.of());
    assertThat(world.done(kv().txn(Caller.LOCAL, deletion)).succeeded()).isTrue();
  }

  @Test
  void memberThatRestartsWithOnlyTombstonesAcceptsPuts() {
    fill(i -> put(i, 1001, 0));
    deleteAndCompact();

    world.crash(world.engine().commits());

    assertThat(isAdmittedAfterNextRound(put(0, 1001, 0))).isTrue();
  }

  @Test
  void smallestLimitOfAnyMemberCountsUntilThatMemberIsRemoved() {
    change(MemberChange.ofInitialMember(KernelWorld.MEMBER, "", List.of("http://127.0.0.1:2380")));
    change(MemberChange.add(OTHER, List.of(OTHER_URL), true, 1));
    new PeerCalls(world.peers.join(OTHER, OTHER_URL))
        .serve(_ -> CompletableFuture.completedFuture(new PeerResponse.MemoryLimits(LIMIT / 2, 0)));

    int admitted = fill(i -> put(i, 70, 0));

    assertThat(index().publishedBytes()).isLessThan(LIMIT / 2 + PAGES);
    assertThat(world.logged)
        .anyMatch(line -> line.matches(".*memory limit.*limiting-member-id\\W+(value=)?9.*"));
    assertThat(world.refused(world.kernel().lease().grant(Caller.LOCAL, 1, 1000)))
        .isEqualTo(new Reason.TooManyLeases());

    world.peers.leave(OTHER_URL);
    assertThat(isAdmittedAfterNextRound(put(admitted, 70, 0))).as("while it is down").isFalse();
    change(MemberChange.remove(OTHER));
    assertThat(isAdmittedAfterNextRound(put(admitted, 70, 0))).isTrue();
  }

  /** The first attempt makes the member query its peers and count tombstones in the background. */
  private boolean isAdmittedAfterNextRound(PutRequest put) {
    world.time.passMillis(5_000);
    var _ = isAdmitted(put);
    return isAdmitted(put);
  }

  private void change(MemberChange change) {
    world.consensus().proposeChange(change.encode(), new PendingResult<>(Bytes.EMPTY));
    world.time.run();
  }

  /** Puts until the first refusal, and returns the number of admitted puts. */
  private int fill(IntFunction<PutRequest> puts) {
    for (int i = 0; i < PUTS_MAX; i++) {
      if (!isAdmitted(puts.apply(i))) {
        return i;
      }
    }
    throw new AssertionError("nothing was refused");
  }

  private boolean isAdmitted(PutRequest put) {
    try {
      world.done(kv().put(Caller.LOCAL, put));
      return true;
    } catch (StoreException refusal) {
      assertThat(refusal.reason()).isEqualTo(new Reason.IndexFull());
      return false;
    }
  }

  private void deleteAndCompact() {
    world.done(kv().delete(Caller.LOCAL, EVERYTHING));
    compact();
  }

  private void compact() {
    long revision = world.kernel().published().state().revision();
    var compacted = kv().compact(Caller.LOCAL, new CompactRequest(revision, true));
    world.time.passMillis(2_000);
    world.done(compacted);
  }

  private KvService kv() {
    return world.kernel().kv();
  }

  private KeyIndex index() {
    return world.kernel().published().state().store().index();
  }

  private static PutRequest put(int number, int keyBytes, long lease) {
    return put("%08d".formatted(number) + "k".repeat(keyBytes - 8), lease);
  }

  private static PutRequest put(String key, long lease) {
    return new PutRequest(Bytes.utf8(key), Bytes.EMPTY, lease, false, false, false);
  }

  private static KernelOptions options(long limit) {
    TestOptions options = new TestOptions();
    options.memory = options.memory.withIndexBytes(limit);
    return options.build();
  }
}
