// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.virtualtime.Scrape;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotaTest {
  private static final long QUOTA = 400_000;

  /** The largest request with which the quota has a reserve. */
  private static final int REQUEST_BYTES = 10_000;

  private static final int LARGE = 1000;
  private static final long OTHER = 9;
  private static final String OTHER_URL = "http://127.0.0.9:2380";

  @AutoClose private KernelWorld world = new KernelWorld(options().build(), NamedCallers::guard);

  @ParameterizedTest
  @ValueSource(strings = {"/registry/maps/ns/%d", "/queue/%d", "/jobs/%d/state", "flat-%d"})
  void prefixThatFillsTheStoreStopsAloneAndResumes(String keys) {
    assertThat(admits("/registry/leases/a", 10)).isTrue();

    int created = fill(i -> put(keys.formatted(i), LARGE));

    assertThat(percentUsed()).isBetween(99.6, 101.0);
    for (int i = 0; i < 50; i++) {
      assertThat(admits("/registry/leases/a", 10)).isTrue();
      assertThat(admits("/registry/secrets/" + i, 100)).isTrue();
      assertThat(admits(keys.formatted(created), LARGE)).isFalse();
    }
    assertThat(admits(keys.formatted(0), LARGE)).as("a finalizer is removed").isTrue();
    assertThat(admits(world.kernel().lease().grant(Caller.LOCAL, 1, 1000))).isTrue();
    assertThat(alarms()).isEmpty();

    delete(keys.substring(0, keys.indexOf('%')));
    compact();
    assertThat(admits(keys.formatted(created), LARGE)).isTrue();
  }

  @Test
  void rewritingStopsAtHalfOfTheReserve() {
    fill(_ -> put("/registry/maps/a", LARGE));

    assertThat(percentUsed()).isBetween(104.6, 105.0);
    assertThat(admits("/registry/leases/a", 10)).isTrue();
  }

  @Test
  void runawayBesideAnInnocentLargestPrefixLeavesRoomForOthers() {
    for (int i = 0; percentUsed() < 99; i++) {
      assertThat(admits("/registry/pods/" + i, LARGE)).isTrue();
    }

    fill(i -> put("/registry/maps/" + i, LARGE));

    assertThat(percentUsed()).isBetween(108.5, 109.5);
    assertThat(admits("/registry/leases/a", 10)).isTrue();
    assertThat(alarms()).isEmpty();
  }

  @Test
  void anotherPrefixIsNoticedAfterACompaction() {
    int created = fill(i -> put("/a/" + i, LARGE));
    delete("/a/");
    compact();

    assertThat(fill(i -> put("/b/" + i, LARGE))).isEqualTo(created);
  }

  @Test
  void transactionCountsAsItsWorstPut() {
    fill(i -> put("/queue/" + i, LARGE));
    TxnRequest inner = new TxnRequest(List.of(), List.of(), List.of(put("/queue/new", LARGE)));
    TxnRequest outer = new TxnRequest(List.of(), List.of(put("/app/a", 1)), List.of(inner));

    assertThat(admits(kv().txn(Caller.LOCAL, outer))).isFalse();
  }

  @Test
  void putsOfOnePrefixAfterAnotherReachTheAlarm() {
    for (int prefix = 0; alarms().isEmpty(); prefix++) {
      String keys = "/" + prefix + "/";
      assertThat(fill(i -> put(keys + i, 100)) > 0 || !alarms().isEmpty())
          .as("a new prefix is refused only with the alarm")
          .isTrue();
    }

    // The overhead of the engine uses none of the reserve.
    assertThat(percentUsed()).isBetween(109.8, 111.0);
  }

  @Test
  void largePutThatTheReserveCannotHoldRaisesNoAlarm() {
    fill(i -> put("/queue/" + i, LARGE));
    for (int id = 1; percentUsed() < 109.7; id++) {
      assertThat(admits(world.kernel().lease().grant(Caller.LOCAL, id, 1000))).isTrue();
    }

    assertThat(admits("/app/a", 2 * LARGE)).isFalse();
    assertThat(alarms()).isEmpty();
  }

  @Test
  void alarmComesOnceWhenTheReserveIsUsedUp() {
    fill(i -> put("/queue/" + i, LARGE));
    for (int id = 1; percentUsed() < 110 - 100.0 * SpaceAccount.LEASE_BYTES / QUOTA; id++) {
      assertThat(admits(world.kernel().lease().grant(Caller.LOCAL, id, 1000))).isTrue();
    }
    assertThat(alarms()).isEmpty();

    world.consensus().hold(true);
    var first = kv().put(Caller.LOCAL, put("/app/a", 1));
    var second = world.kernel().lease().grant(Caller.LOCAL, 0, 1000);
    world.time.run();
    assertThat(first).isNotDone();
    world.consensus().hold(false);

    assertThat(admits(first) || admits(second)).isFalse();
    assertThat(alarms()).containsExactly(new Alarm(KernelWorld.MEMBER, Alarm.Kind.NOSPACE));
    assertThat(world.logged).filteredOn(line -> line.contains("raising alarm")).hasSize(1);
  }

  @Test
  void quotaWhoseTenthHoldsFewRequestsHasNoReserve() {
    TestOptions options = options();
    options.maxRequestBytes++;
    restart(options);

    fill(i -> put("/queue/" + i, LARGE));

    assertThat(percentUsed()).isBetween(99.6, 100.0);
    assertThat(alarms()).hasSize(1);
  }

  @Test
  void dataOnTheHeapCountsWhollyAndHasNoReserve() {
    TestOptions options = options();
    options.memory = new KernelOptions.Memory(1 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, true);
    restart(options);

    for (int i = 0; admits("/queue/" + i, 1); i++) {
      world.time.passMillis(100);
    }

    assertThat(world.engine().size().inUseBytes()).isCloseTo(QUOTA, withinPercentage(1));
    assertThat(alarms()).hasSize(1);
  }

  @Test
  void writesInFlightCount() {
    List<CompletableFuture<?>> puts = new ArrayList<>();

    world.consensus().hold(true);
    for (int i = 0; i < 1000; i++) {
      puts.add(kv().put(Caller.LOCAL, put("/queue/" + i, LARGE)).toCompletableFuture());
    }
    world.time.run();
    world.consensus().hold(false);
    world.time.run();

    assertThat(puts).allMatch(CompletableFuture::isDone);
    assertThat(percentUsed()).isBetween(75.0, 101.0);
  }

  @Test
  void readingOfAnEmptyEngineHidesNoLaterWrite() {
    assertThat(percentUsed()).isLessThan(2);

    // No time passes, so the engine lacks the newest records too.
    int created = 0;
    while (admits("/q/" + created, 0)) {
      created++;
    }

    assertThat(percentUsed()).isBetween(99.6, 101.0);
  }

  @Test
  void cleaningUpNeverFillsTheStore() {
    fill(i -> put("/queue/" + i, 0));
    double full = percentUsed();

    delete("/queue/");

    assertThat(percentUsed()).isEqualTo(full);
    assertThat(admits("compact_rev_key", 1)).isTrue();
  }

  @Test
  void entriesThatNoClientOfThisMemberSentCountAndSoDoesARecoveredStore() {
    int created = fill(i -> put("/queue/" + i, LARGE));
    double full = percentUsed();

    // The first start applies the log, and the second loads the engine.
    for (int kept : new int[] {world.engine().durableCommits(), -1}) {
      world.crash(kept < 0 ? world.engine().commits() : kept);
      world.time.passMillis(1000);

      assertThat(admits("/queue/" + created, LARGE)).isFalse();
      assertThat(percentUsed()).isEqualTo(full);
    }
  }

  @Test
  void compressionCountsAndAnOldReadingRefusesNothing() {
    world.engine().compress(2);
    int created = fillSlowly(0);
    assertThat(Scrape.of(world.kernel()).sum("cairn_retained_bytes")).isGreaterThan(1.7 * QUOTA);

    world.engine().compress(3);
    assertThat(admits("/queue/" + created, LARGE)).as("the reading is current").isFalse();
    world.time.passMillis(100);

    assertThat(fillSlowly(created)).isGreaterThan(created * 14 / 10);
  }

  @Test
  void deletionsDoNotFillACompressingEngine() {
    world.engine().compress(2);
    int created = fill(i -> put("/queue/%08d".formatted(i) + "k".repeat(200), 0));
    double full = percentUsed();

    delete("/queue/");

    assertThat(created).isGreaterThan(2000);
    assertThat(percentUsed()).isEqualTo(full);
    assertThat(admits("compact_rev_key", 1)).isTrue();
    assertThat(alarms()).isEmpty();
  }

  /** RocksDB stores a marker for each record that a compaction removes. */
  @Test
  void engineThatGrowsWithoutPutsDoesNotFillTheStore() {
    world.engine().compress(3);
    fillSlowly(0);
    double full = percentUsed();

    world.engine().compress(2);

    assertThat(percentUsed()).isEqualTo(full);
    assertThat(admits("compact_rev_key", 1)).isTrue();
  }

  @Test
  void deletionsAndRecordsAreCountedAgainAfterARestart() {
    fill(i -> put("/queue/" + i % 200, LARGE));
    delete("/queue/1");
    compact();
    delete("/queue/2");
    assertThat(admits("/queue/2", 1)).isTrue();
    world.time.passMillis(1000);
    IndexRoot before = world.kernel().published().state().index();

    world.crash(world.engine().commits());

    assertThat(before.deletions()).isEqualTo(111 + 11);
    assertThat(world.kernel().published().state().index())
        .extracting(IndexRoot::records, IndexRoot::deletions, IndexRoot::deletionBytes)
        .containsExactly(before.records(), before.deletions(), before.deletionBytes());
  }

  @Test
  void memberAboveTheWholeReserveRaisesTheAlarm() {
    world.engine().compress(3);
    fillSlowly(0);

    // The next engine does not compress.
    world.crash(world.engine().commits());

    assertThat(percentUsed()).isGreaterThan(140);
    assertThat(admits("/app/leader", 100)).isFalse();
    assertThat(alarms()).hasSize(1);
  }

  @Test
  void restartsGiveNoNewReserve() {
    IntFunction<PutRequest> tenants = i -> put("/tenant-" + i % 30 + "/" + i, LARGE);
    int created = fill(tenants);

    world.crash(world.engine().commits());

    assertThat(fill(i -> tenants.apply(created + i))).isZero();
    assertThat(percentUsed()).isBetween(109.0, 110.0);
  }

  @Test
  void compactionsGiveTheReserveBack() {
    fill(_ -> put("/queue/a", LARGE));
    compact();
    fill(i -> put("/queue/" + i, LARGE));

    for (int i = 0; i < 100; i++) {
      assertThat(admits("/app/heartbeat", LARGE)).isTrue();
      compact();
    }
  }

  @Test
  void prefixesFollowTheShapeOfTheKeys() {
    fill(i -> put("db/meta/" + (i % 5 < 3 ? "segments/" : "indexes/") + i, LARGE));

    assertThat(admits("db/meta/session/node", LARGE)).isTrue();
    assertThat(warnings()).singleElement().asString().contains("db/meta/segments/");
  }

  @Test
  void clientThatFillsManyDeepPrefixesGetsNoneOfTheReserve() {
    fill(i -> put("/registry/maps/namespace-" + i % 4 + "/" + i, LARGE));

    assertThat(percentUsed()).isLessThan(101);
  }

  @Test
  void statusTellsOfRefusalsUntilSpaceReturns() {
    fill(i -> put("/queue/" + i, LARGE));
    assertThat(status().reachedLimits()).singleElement().asString().contains("space exceeded");

    delete("/queue/");
    compact();

    assertThat(status().reachedLimits()).isEmpty();
  }

  @Test
  void startNamesAnAlarmThatIsNoLongerNeeded() {
    addLearner();
    world.raise(new Alarm(KernelWorld.MEMBER, Alarm.Kind.NOSPACE));

    world.crash(world.engine().commits());
    world.time.passMillis(1000);

    assertThat(world.logged).filteredOn(line -> line.contains("alarm disarm")).hasSize(1);
  }

  @Test
  void failedEngineRaisesNoAlarm() {
    TestOptions options = options();
    options.quotaBytes = 5000;
    restart(options);
    world.time.passMillis(1000);
    world.engine().fail();
    assertThatThrownBy(world.engine()::barrier).isInstanceOf(StorageException.Full.class);

    world.consensus().hold(true);
    var put = kv().put(Caller.LOCAL, put("a", LARGE));
    world.time.run();

    assertThat(put).as("it is proposed").isNotDone();
    assertThat(world.logged).noneMatch(line -> line.contains("raising alarm"));
    world.crash(world.engine().durableCommits());
  }

  @Test
  void logAndMetricNameThePrefixForAWhile() {
    int created = fill(i -> put("/registry/maps/" + i, LARGE));
    world.time.passMillis(59_000);
    assertThat(admits("/registry/maps/" + created, LARGE)).isFalse();
    assertThat(warnings()).singleElement().asString().contains("/registry/maps/");

    world.time.passMillis(1_000);
    assertThat(admits("/registry/maps/" + created, LARGE)).isFalse();
    assertThat(warnings()).hasSize(2);
    world.time.passMillis(120_000);
    assertThat(Scrape.of(world.kernel()).sum("cairn_refused_prefix")).isOne();
    world.time.passMillis(1);
    assertThat(Scrape.of(world.kernel()).sum("cairn_refused_prefix")).isZero();
  }

  @Test
  void strangerDoesNotLearnWhetherAKeyExists() {
    int created = fill(i -> put("/queue/" + i, LARGE));
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    for (AuthRequest change :
        List.of(
            new AuthRequest.UserAdd("root", "pw", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.UserAdd("eve", "pw", false),
            new AuthRequest.Enable())) {
      world.done(world.kernel().auth().execute(Caller.LOCAL, change));
    }

    for (int key : new int[] {0, created}) {
      assertThat(world.refused(kv().put(NamedCallers.caller("eve"), put("/queue/" + key, LARGE))))
          .isEqualTo(new Reason.PermissionDenied());
    }
  }

  @Test
  void learnerAboveItsQuotaIsPromotedOnlyIfTheLeaderIsToo() {
    addLearner();
    new PeerCalls(world.peers.join(OTHER, OTHER_URL))
        .serve(_ ->
            CompletableFuture.completedFuture(new PeerResponse.Refused(PeerRequest.Fits.REFUSAL)));

    assertThat(world.refused(promote())).isEqualTo(PeerRequest.Fits.REFUSAL);
    fill(_ -> put("/queue/a", LARGE));
    assertThat(world.done(promote()).members()).noneMatch(Member::learner);
  }

  @Test
  void memberAboveItsQuotaSaysSoAtItsStartAndToTheLeader() {
    addLearner();
    LocalNetwork.Endpoint other = world.peers.join(OTHER, OTHER_URL);
    other.reach(KernelWorld.MEMBER, List.of("http://127.0.0.1:2380"));
    PeerCalls leader = new PeerCalls(other);
    world.engine().compress(2);
    fillSlowly(0);
    world.engine().compress(3);
    world.time.passMillis(1000);
    assertThat(world.done(leader.ask(KernelWorld.MEMBER, new PeerRequest.Fits(), 1)))
        .isEqualTo(new PeerResponse.Sound());

    // The next engine does not compress.
    world.crash(world.engine().commits());

    assertThat(world.done(leader.ask(KernelWorld.MEMBER, new PeerRequest.Fits(), 1)))
        .isEqualTo(new PeerResponse.Refused(PeerRequest.Fits.REFUSAL));
    assertThat(world.logged).filteredOn(line -> line.contains("above its quota")).hasSize(1);
  }

  private void addLearner() {
    for (MemberChange change :
        List.of(
            MemberChange.ofInitialMember(KernelWorld.MEMBER, "", List.of("http://127.0.0.1:2380")),
            MemberChange.add(OTHER, List.of(OTHER_URL), true, 1))) {
      world.consensus().proposeChange(change.encode(), new PendingResult<>(Bytes.EMPTY));
      world.time.run();
    }
  }

  private CompletionStage<ClusterService.Members> promote() {
    world.consensus().acknowledge(OTHER, world.consensus().status().committedIndex());
    return world.kernel().cluster().promote(Caller.LOCAL, OTHER);
  }

  private List<String> warnings() {
    return world.logged.stream().filter(line -> line.contains("reached its quota")).toList();
  }

  /** Puts until the first refusal, and returns the number of admitted puts. */
  private int fill(IntFunction<PutRequest> puts) {
    for (int i = 0; i < QUOTA; i++) {
      world.time.passMillis(10);
      if (!admits(kv().put(Caller.LOCAL, puts.apply(i)))) {
        return i;
      }
    }
    throw new AssertionError("nothing was refused");
  }

  /** Lets each put reach the engine. Returns the number of the first key that is refused. */
  private int fillSlowly(int first) {
    return first
        + fill(i -> {
          world.time.passMillis(200);
          return put("/queue/" + (first + i), LARGE);
        });
  }

  private boolean admits(String key, int valueBytes) {
    return admits(kv().put(Caller.LOCAL, put(key, valueBytes)));
  }

  private boolean admits(CompletionStage<?> write) {
    try {
      world.done(write);
      return true;
    } catch (StoreException refusal) {
      assertThat(refusal.reason()).isEqualTo(new Reason.NoSpace());
      return false;
    }
  }

  private void delete(String prefix) {
    var keys = new DeleteRequest(KeyRange.prefix(Bytes.utf8(prefix)), false);
    world.done(kv().delete(Caller.LOCAL, keys));
  }

  private void compact() {
    long revision = world.kernel().published().state().revision();
    world.done(kv().compact(Caller.LOCAL, new CompactRequest(revision, false)));
    world.time.passMillis(2_000);
  }

  private double percentUsed() {
    world.time.passMillis(200);
    return 100.0 * status().dbSizeInUse() / QUOTA;
  }

  private List<Alarm> alarms() {
    return status().alarms();
  }

  private MaintenanceService.Status status() {
    return world.done(world.kernel().maintenance().status(Caller.LOCAL));
  }

  private KvService kv() {
    return world.kernel().kv();
  }

  private void restart(TestOptions options) {
    world.close();
    world = new KernelWorld(options.build());
  }

  private static PutRequest put(String key, int valueBytes) {
    return new PutRequest(Bytes.utf8(key), Bytes.of(new byte[valueBytes]), 0, false, false, false);
  }

  private static TestOptions options() {
    TestOptions options = new TestOptions();
    options.quotaBytes = QUOTA;
    options.maxRequestBytes = REQUEST_BYTES;
    options.strictReconfigCheck = false;
    return options;
  }
}
