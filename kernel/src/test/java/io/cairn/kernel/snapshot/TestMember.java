// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.virtual.FollowingConsensus;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Probe;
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
import io.cairn.spi.store.StoreException;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One run of a member in virtual time. The member is either a sole leader or a follower to which
 * the test supplies entries.
 */
public final class TestMember implements AutoCloseable {
  public static final long LEADER = 5;
  public static final long FOLLOWER = 6;

  /** Small commits and barriers, so that engines lag by varying amounts. */
  static final KernelOptions.Flush SMALL_FLUSH = new KernelOptions.Flush(7, 300, 100, 2_000, 1_500);

  /** The messages logged, without their fields. */
  public final List<String> logged = new ArrayList<>();

  public final VirtualTime time;
  final Consensus consensus;
  public final Kernel kernel;
  private final Life life;

  private TestMember(
      Scheduler lanes,
      VirtualTime time,
      long id,
      KernelOptions.Flush flush,
      Consensus consensus,
      StorageEngine engine,
      EngineHome engines) {
    this(lanes, time, options(id, flush), new LocalNetwork(), consensus, engine, engines);
  }

  private TestMember(
      Scheduler lanes,
      VirtualTime time,
      KernelOptions options,
      LocalNetwork network,
      Consensus consensus,
      StorageEngine engine,
      EngineHome engines) {
    long id = options.memberId();
    this.time = time;
    this.consensus = consensus;
    this.life = new Life(lanes);
    this.kernel =
        Kernel.open(
            options,
            Kernel.Policy.NONE,
            new Kernel.Parts(
                engine,
                engines,
                consensus,
                network.join(id, "http://127.0.0.1:2380"),
                AccessControl.open(),
                (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS)),
            new Kernel.Environment(
                life,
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
        time, time, id, SMALL_FLUSH, new InlineConsensus(id, log), engine, engines);
  }

  /** A leader that is connected to {@code network}, and raises alarms if data differs. */
  public static TestMember leader(
      VirtualTime time, LocalNetwork network, StorageEngine engine, EngineHome engines) {
    KernelOptions options = options(LEADER, SMALL_FLUSH);
    KernelOptions.Cluster cluster = options.cluster();
    return new TestMember(
        time,
        time,
        new KernelOptions(
            options.clusterId(),
            options.memberId(),
            options.maxRequestBytes(),
            options.maxTxnOps(),
            options.quotaBytes(),
            options.electionMillis(),
            options.requestTimeoutMillis(),
            options.recoverOnLanes(),
            options.watch(),
            new KernelOptions.Cluster(
                cluster.name(),
                cluster.clientUrls(),
                false,
                cluster.learnersMax(),
                cluster.leaseCheckpoints(),
                true,
                cluster.joinedMembers(),
                new KernelOptions.Comparisons(
                    TimeUnit.MINUTES.toNanos(1), TimeUnit.HOURS.toNanos(1))),
            options.retention(),
            options.memory(),
            options.flush()),
        network,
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
        lanes, time, id, SMALL_FLUSH, new FollowingConsensus(LEADER), engine, engines);
  }

  private static KernelOptions options(long id, KernelOptions.Flush flush) {
    KernelOptions alike = KernelWorld.options(flush);
    return new KernelOptions(
        alike.clusterId(),
        id,
        alike.maxRequestBytes(),
        alike.maxTxnOps(),
        alike.quotaBytes(),
        alike.electionMillis(),
        alike.requestTimeoutMillis(),
        alike.recoverOnLanes(),
        alike.watch(),
        alike.cluster(),
        alike.retention(),
        // Flushed records are dropped from memory, so that reads go to engines.
        new KernelOptions.Memory(0, 1 << 16),
        flush);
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

  // ---- requests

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
        new RangeRequest(
            KeyRange.ALL,
            0,
            revision,
            RangeRequest.SortOrder.NONE,
            RangeRequest.SortTarget.KEY,
            true,
            false,
            false,
            0,
            0,
            0,
            0);
    return done(kernel.kv().range(Caller.LOCAL, range)).kvs().stream()
        .map(KeyValueFormat::decode)
        .toList();
  }

  /** Advances time until everything is flushed. */
  public void settle() {
    time.passMillis(1_000);
  }

  public <R> R done(CompletionStage<R> stage) {
    time.run();
    CompletableFuture<R> answer = stage.toCompletableFuture();
    assertThat(answer).as("the request is answered").isDone();
    try {
      return answer.join();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof StoreException refusal) {
        throw refusal;
      }
      throw failure;
    }
  }

  /** Terminates this run as a power failure would, but frees the run's memory. */
  public void kill() {
    consensus.stop();
    life.alive = false;
    kernel.close();
  }

  @Override
  public void close() {
    kernel.stop();
    time.run();
    kernel.close();
  }

  /** A scheduler for one run. Pending tasks are dropped when the run terminates. */
  private static final class Life implements Scheduler {
    private final Scheduler lanes;
    private volatile boolean alive = true;

    Life(Scheduler lanes) {
      this.lanes = lanes;
    }

    @Override
    public Lane lane(String name) {
      Lane lane = lanes.lane(name);
      return new Lane() {
        @Override
        public String name() {
          return name;
        }

        @Override
        public void execute(Runnable task) {
          lane.execute(() -> {
            if (alive) {
              task.run();
            }
          });
        }
      };
    }

    @Override
    public Cancellable after(long delayNanos, Lane lane, Runnable task) {
      return lanes.after(delayNanos, lane, task);
    }
  }
}
