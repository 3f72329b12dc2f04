// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.virtual.FollowingConsensus;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * One run of a member in virtual time. The member is either a sole leader or a follower to which
 * the test supplies entries.
 */
public final class TestMember implements AutoCloseable {
  public static final long LEADER = 5;
  public static final long FOLLOWER = 6;
  static final String URL = "http://127.0.0.1:2380";

  /** The messages logged, without their fields. */
  public final List<String> logged = new ArrayList<>();

  public final VirtualTime time;
  final Consensus consensus;
  public final Kernel kernel;
  private volatile boolean alive = true;

  TestMember(
      Scheduler lanes,
      VirtualTime time,
      KernelOptions options,
      LocalNetwork.Endpoint network,
      Consensus consensus,
      StorageEngine engine,
      EngineHome engines) {
    long id = options.memberId();
    this.time = time;
    this.consensus = consensus;
    this.kernel =
        Kernel.open(
            options,
            Kernel.Policy.NONE,
            new Kernel.Parts(
                engine,
                engines,
                consensus,
                network,
                AccessControl.open(),
                (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS)),
            new Kernel.Environment(
                new WrappedLanes(lanes, this::whileAlive),
                time,
                new SplitMixRng(id),
                new VirtualLog(event -> logged.add(event.message())),
                Probe.NONE,
                RequestTracer.OFF,
                KernelOptions.Warnings.NONE,
                time,
                SpareMemory.NONE));
    var _ = kernel.start();
    time.run();
  }

  public static TestMember leader(VirtualTime time, StorageEngine engine, EngineHome engines) {
    return leader(time, LEADER, List.of(), engine, engines);
  }

  public static TestMember leader(
      VirtualTime time,
      long id,
      List<InlineConsensus.Entry> log,
      StorageEngine engine,
      EngineHome engines) {
    return new TestMember(
        time,
        time,
        options(id),
        new LocalNetwork().join(id, URL),
        new InlineConsensus(id, log),
        engine,
        engines);
  }

  /** A leader that is connected to {@code network}, and raises alarms if data differs. */
  public static TestMember leader(
      VirtualTime time, LocalNetwork network, StorageEngine engine, EngineHome engines) {
    TestOptions options = TestOptions.flushingOften();
    options.memberId = LEADER;
    options.strictReconfigCheck = false;
    options.corruptionAlarms = true;
    options.comparisons =
        new KernelOptions.Comparisons(TimeUnit.MINUTES.toNanos(1), TimeUnit.HOURS.toNanos(1));
    return new TestMember(
        time,
        time,
        options.build(),
        network.join(LEADER, URL),
        new InlineConsensus(LEADER, List.of()),
        engine,
        engines);
  }

  public static TestMember follower(VirtualTime time, StorageEngine engine, EngineHome engines) {
    return follower(time, FOLLOWER, engine, engines);
  }

  static TestMember follower(VirtualTime time, long id, StorageEngine engine, EngineHome engines) {
    return follower(time, time, id, engine, engines);
  }

  /** A follower on lanes of its own. */
  static TestMember follower(
      Scheduler lanes, VirtualTime time, long id, StorageEngine engine, EngineHome engines) {
    return new TestMember(
        lanes,
        time,
        options(id),
        new LocalNetwork().join(id, URL),
        new FollowingConsensus(LEADER),
        engine,
        engines);
  }

  private static KernelOptions options(long id) {
    TestOptions options = TestOptions.flushingOften();
    options.memberId = id;
    return options.build();
  }

  public InlineConsensus leading() {
    return (InlineConsensus) consensus;
  }

  public FollowingConsensus following() {
    return (FollowingConsensus) consensus;
  }

  /** The state machine of a follower. */
  public StateMachine machine() {
    return following().machine();
  }

  EngineSnapshots transfers() {
    return kernel.transfers();
  }

  /** Receives a snapshot from {@code sender} and installs it. */
  public AppliedPoint receiveFrom(TestMember sender) {
    try (SnapshotSink sink = machine().receiveSnapshot();
        SnapshotSource source = sender.transfers().send(sink.resumeFrom())) {
      for (Bytes part = source.next(); part != null; part = source.next()) {
        sink.accept(part);
      }
      AppliedPoint point = sink.complete();
      sink.install();
      return point;
    }
  }

  public void put(String key, String value, long lease) {
    done(
        kernel
            .kv()
            .put(
                Caller.LOCAL,
                new PutRequest(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false)));
  }

  public void delete(KeyRange range) {
    done(kernel.kv().delete(Caller.LOCAL, new DeleteRequest(range, false)));
  }

  public void compact(long revision, boolean physical) {
    var answer = kernel.kv().compact(Caller.LOCAL, new CompactRequest(revision, physical));
    if (physical) {
      settle();
      done(answer);
    }
  }

  public MaintenanceService.KvHash hash(long revision) {
    return done(kernel.maintenance().hashKv(Caller.LOCAL, revision));
  }

  public long revision() {
    return kernel.published().state().revision();
  }

  public long compactRevision() {
    return kernel.published().state().compactRevision();
  }

  /** Every key-value at {@code revision}, by a serializable read. */
  public List<KeyValue> content(long revision) {
    RangeRequest range =
        RangeRequest.of(KeyRange.ALL).withRevision(revision).withSerializable(true);
    return done(kernel.kv().range(Caller.LOCAL, range)).kvs().stream()
        .map(KeyValueFormat::decode)
        .toList();
  }

  /** Advances time until everything is flushed. */
  public void settle() {
    time.passMillis(1_000);
  }

  public <R> R done(CompletionStage<R> stage) {
    return KernelWorld.done(time, stage);
  }

  /** Terminates this run as a power failure would, but frees the run's memory. */
  public void kill() {
    consensus.stop();
    alive = false;
    kernel.close();
  }

  @Override
  public void close() {
    kernel.stop();
    time.run();
    kernel.close();
  }

  /** Drops the tasks that are pending when the run terminates. */
  private Executor whileAlive(Lane lane) {
    return task ->
        lane.execute(() -> {
          if (alive) {
            task.run();
          }
        });
  }
}
