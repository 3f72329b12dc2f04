// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.archive.replay.Catalog;
import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.restore.Restoration;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.Scrape;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualObjectStore;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A single member in virtual time. It writes an archive and records its own state at each revision.
 */
final class ArchivingMember implements AutoCloseable {
  static final int OBJECT_BYTES = 2048;

  private static final InlineConsensus.Entry FOUNDING =
      new InlineConsensus.Entry(
          1,
          1,
          Bytes.EMPTY,
          MemberChange.ofInitialMember(KernelWorld.MEMBER, "m5", List.of("http://127.0.0.1:2380"))
              .encode());

  /** The state at a revision, as clients see it. The hash is 0 at the compact revision. */
  record Moment(
      long compactRevision,
      List<KeyValue> keys,
      int hash,
      List<String> leases,
      List<String> roles) {}

  final VirtualTime time;
  final VirtualObjectStore store;
  final List<String> logged = new ArrayList<>();
  final NavigableMap<Long, Moment> moments = new TreeMap<>();

  // These settings take effect at the next start.
  ArchiveKeys keys = ArchiveKeys.NONE;
  long retentionMillis;
  long journalBytes = 1 << 20;
  boolean isForced;
  long intervalMillis = 500;
  long mergeMillis = ArchiveOptions.Policy.MERGE_MILLIS;
  int objectBytes = OBJECT_BYTES;
  boolean acceptsKeyLoss;

  /** How far the member's wall clock is ahead. A change takes effect at once. */
  long clockErrorMillis;

  private final Random random;
  private CrashingEngine engine = new CrashingEngine();
  private InlineConsensus consensus = new InlineConsensus(KernelWorld.MEMBER, List.of(FOUNDING));
  private VirtualTime.Life life;
  private @Nullable Kernel kernel;
  private @Nullable Archiver archiver;
  private long leases;

  ArchivingMember(long seed) {
    this(seed, new VirtualObjectStore(), new VirtualTime());
  }

  ArchivingMember(long seed, VirtualObjectStore store, VirtualTime time) {
    this.time = time;
    this.store = store;
    this.random = new Random(seed);
    this.life = time.newLife();
  }

  static ArchiveKeys keys(String... lines) {
    return ArchiveKeys.parse(Bytes.utf8(String.join("\n", lines)).toByteArray());
  }

  /** Starts the member, and waits until it has archived its state. */
  ArchivingMember start() {
    life = time.newLife();
    if (isForced) {
      List<Mutation> demand = new ArrayList<>();
      new MemberRegistry().demandRaise(demand);
      engine.commit(demand);
    }
    Kernel opened = open(engine, consensus);
    kernel = opened;
    archiver =
        new Archiver(
            opened.archiveSources(),
            new ArchiveOptions(
                store,
                keys,
                new ArchiveOptions.Policy(
                    retentionMillis, intervalMillis, mergeMillis, acceptsKeyLoss),
                objectBytes,
                journalBytes));
    var _ = opened.start();
    // A lease without keys expires without a new revision.
    opened
        .published()
        .listen((_, after) ->
            moments.computeIfPresent(
                after.revision(),
                (_, was) ->
                    new Moment(
                        was.compactRevision(),
                        was.keys(),
                        was.hash(),
                        leasesOf(opened),
                        was.roles())));
    remember();
    settle();
    return this;
  }

  /**
   * Kills the member. Its engine keeps all commits, so the log replays nothing into the journal.
   */
  void crash() {
    done(kernel().flusher().flush());
    close();
    engine = engine.crash(engine.commits());
    consensus = new InlineConsensus(KernelWorld.MEMBER, consensus.log());
  }

  /** Kills the member, and starts it with an empty engine, so that it replays its whole log. */
  void replayLog() {
    crash();
    engine = new CrashingEngine();
    start();
  }

  void restart() {
    crash();
    start();
  }

  /**
   * Writes in every upload interval of an hour. Only the last state is remembered, and a restart is
   * impossible afterwards.
   */
  void writeForAnHour() {
    for (int i = 0; i < 7200; i++) {
      var _ =
          kernel()
              .kv()
              .put(
                  Caller.LOCAL,
                  PutRequest.of(
                      Bytes.utf8("/leases/node-" + i % 10),
                      Bytes.utf8("renewed at " + time.wallMillis())));
      time.passMillis(500);
    }
    compact(revision() - 1);
    engine.forget();
    consensus.forget();
  }

  /** Returns an unstarted member with a copy of this member's current data. */
  ArchivingMember copy(long seed) {
    done(kernel().flusher().flush());
    ArchivingMember copy = new ArchivingMember(seed, store, new VirtualTime());
    copy.engine = engine.crash(engine.commits());
    copy.consensus = new InlineConsensus(KernelWorld.MEMBER, consensus.log());
    return copy;
  }

  InlineConsensus consensus() {
    return consensus;
  }

  /** Makes the given steps of the object store fail, such as {@code put|list}. */
  void fail(String steps) {
    store.inject((step, _) -> {
      if (step.matches(steps)) {
        throw new IOException("access denied");
      }
    });
  }

  /** Runs {@code action} once, before the object store takes the step {@code wanted}. */
  void beforeNext(String wanted, Runnable action) {
    store.inject((step, _) -> {
      if (step.equals(wanted)) {
        store.heal();
        action.run();
      }
    });
  }

  Kernel kernel() {
    return Objects.requireNonNull(kernel);
  }

  Archiver archiver() {
    return Objects.requireNonNull(archiver);
  }

  long revision() {
    return kernel().published().state().revision();
  }

  /** Waits until a healthy archive has caught up. */
  void settle() {
    time.passMillis(1_000);
  }

  void put(String key, String value) {
    put(key, value, 0);
  }

  void compact(long revision) {
    forget();
    done(kernel().kv().compact(Caller.LOCAL, new CompactRequest(revision, false)));
    remember();
  }

  void delete(KeyRange range) {
    done(kernel().kv().delete(Caller.LOCAL, new DeleteRequest(range, false)));
    remember();
  }

  /** Makes random changes of all kinds, while time passes and leases expire. */
  void work(int changes) {
    for (int i = 0; i < changes; i++) {
      String key = "key-" + random.nextInt(40);
      switch (random.nextInt(16)) {
        case 0, 1 -> delete(KeyRange.single(Bytes.utf8(key)));
        case 2 -> delete(KeyRange.prefix(Bytes.utf8("key-" + random.nextInt(4))));
        case 3 -> {
          long floor = revision() - random.nextInt(20);
          if (floor > Math.max(0, kernel().published().state().compactRevision())) {
            compact(floor);
          }
        }
        case 4, 5 -> {
          done(kernel().lease().grant(Caller.LOCAL, ++leases, 2 + random.nextInt(5)));
          put(key, "leased", random.nextBoolean() ? leases : 0);
        }
        case 6 -> changeRole("role-" + random.nextInt(4));
        case 7, 8 -> time.passMillis(random.nextInt(600));
        default -> put(key, "v".repeat(random.nextInt(200)));
      }
      remember();
    }
  }

  Timeline timeline() throws IOException {
    List<String> names = Timeline.listNames(store);
    assertThat(names).hasSize(1);
    return new Timeline(store, names.getFirst(), keys);
  }

  /** All bases and deltas, sorted by their end. */
  List<Segment> segments() throws IOException {
    return Stream.concat(
            timeline().listBases().stream(), timeline().listDeltas(0, Integer.MAX_VALUE).stream())
        .sorted(Comparator.comparingLong(segment -> segment.to().index()))
        .toList();
  }

  Point atTime(long millis) throws IOException {
    return reader().atTime(millis, time.wallMillis());
  }

  ArchiveReader reader() throws IOException {
    return new ArchiveReader(timeline(), Runnable::run, (_, _) -> {});
  }

  /**
   * Restores {@code revision} into a new member, and compares the result with this member's state
   * at that revision.
   */
  void assertRestores(ArchiveReader reader, long revision) throws IOException {
    Moment expected = Objects.requireNonNull(moments.get(revision));
    CrashingEngine restored = new CrashingEngine();
    int hash;
    try (ArchivedState state = reader.open(reader.atRevision(revision))) {
      var _ = new Restoration(state.withHistory(), List.of(), 0).fill(restored, (_, _) -> {});
      try (StorageView view = restored.view()) {
        hash = state.hashKv(view);
      }
    }
    VirtualTime.Life own = life;
    life = time.newLife();
    try (Kernel member =
        open(restored, new InlineConsensus(KernelWorld.MEMBER, List.of(FOUNDING)))) {
      var _ = member.start();
      assertThat(member.published().state().revision()).isEqualTo(revision);
      assertThat(momentOf(member)).as("at revision %d", revision).isEqualTo(expected);
      assertThat(hash).isEqualTo(done(member.maintenance().hashKv(Caller.LOCAL, 0)).hash());
      life.end();
    } finally {
      life = own;
    }
  }

  /** Restores every remembered revision that the listing offers, and returns their number. */
  int assertRestoresAllListed(int step) throws IOException {
    ArchiveReader reader = reader();
    int count = 0;
    for (Catalog.Range range : reader.catalog().ranges()) {
      for (long revision :
          moments.subMap(range.firstRevision(), true, range.lastRevision(), true).keySet()) {
        if (count++ % step == 0 || revision == range.lastRevision()) {
          assertRestores(reader, revision);
        }
      }
    }
    assertThat(reader.damage()).isEmpty();
    return count;
  }

  /** The value of a metric; the sum if it has labels. */
  double metric(String name) {
    return Scrape.of(archiver().status()).sum("cairn_archive_" + name);
  }

  <R> R done(CompletionStage<R> stage) {
    assertThat(time.runUntil(stage.toCompletableFuture()::isDone, 100))
        .as("the request is answered without delay")
        .isTrue();
    return stage.toCompletableFuture().join();
  }

  @Override
  public void close() {
    life.end();
    if (kernel != null) {
      kernel.close();
      kernel = null;
    }
  }

  private void put(String key, String value, long lease) {
    done(
        kernel()
            .kv()
            .put(
                Caller.LOCAL,
                new PutRequest(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false)));
    remember();
  }

  private void changeRole(String role) {
    AuthRequest change =
        rolesOf(kernel()).contains(role)
            ? new AuthRequest.RoleDelete(role)
            : new AuthRequest.RoleAdd(role);
    forget();
    consensus.commit(CommandCodec.encode(1, Identity.ANONYMOUS, new Command.Auth(change)));
  }

  /** Reading takes virtual time, so it is repeated if a lease has expired meanwhile. */
  private void remember() {
    State before;
    Moment moment;
    do {
      before = kernel().published().state();
      moment = momentOf(kernel());
    } while (kernel().published().state().appliedIndex() != before.appliedIndex());
    moments.put(before.revision(), moment);
  }

  /** Drops the current state before it changes, because an expiry may end the revision first. */
  private void forget() {
    moments.remove(revision());
  }

  private Moment momentOf(Kernel member) {
    State state = member.published().state();
    return new Moment(
        state.compactRevision(),
        done(member.kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL))).kvs().stream()
            .map(kv -> KeyValueFormat.decode(kv.compact()))
            .toList(),
        done(member.maintenance().hashKv(Caller.LOCAL, 0)).hash(),
        leasesOf(member),
        rolesOf(member));
  }

  private static List<String> leasesOf(Kernel member) {
    return member.leases().listLeases().stream()
        .map(lease -> lease.id() + ":" + lease.ttlSeconds())
        .toList();
  }

  private List<String> rolesOf(Kernel member) {
    done(member.flusher().flush());
    List<String> roles = new ArrayList<>();
    try (StorageView view = member.flusher().engine().view();
        Cursor rows = view.scan(Tables.AUTH, Bytes.EMPTY, Bytes.EMPTY)) {
      while (rows.next()) {
        boolean isRole = AccessTable.kindOf(rows.key()) == AccessTable.Kind.ROLE;
        roles.add(
            isRole ? RoleRecord.decode(rows.value()).name() : rows.key() + "=" + rows.value());
      }
    }
    return roles;
  }

  private Kernel open(CrashingEngine on, InlineConsensus log) {
    KernelWorld.Guard guard = NamedCallers.guard(1 << 20);
    return Kernel.open(
        TestOptions.flushingOften().build(),
        Kernel.Policy.NONE,
        new Kernel.Parts(
            on,
            new MemoryEngines(),
            log,
            new LocalNetwork().join(KernelWorld.MEMBER, "http://127.0.0.1:2380"),
            guard.access(),
            guard.authenticator()),
        new Kernel.Environment(
            BlockingLanes.of(life),
            new WallClock(),
            new SplitMixRng(random.nextLong()),
            new VirtualLog(event -> logged.add(event.text())),
            Probe.NONE,
            RequestTracer.OFF,
            KernelOptions.Warnings.NONE,
            time,
            SpareMemory.NONE));
  }

  private final class WallClock implements TimeSource {
    @Override
    public long nanos() {
      return time.nanos();
    }

    @Override
    public long wallMillis() {
      return time.wallMillis() + clockErrorMillis;
    }
  }
}
