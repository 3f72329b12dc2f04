// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.consensusraft.identity.Abstention;
import io.cairn.consensusraft.identity.ForkGuard;
import io.cairn.consensusraft.identity.IncarnationGuard;
import io.cairn.consensusraft.identity.PeerIncarnations;
import io.cairn.consensusraft.identity.PeerIncarnationsFile;
import io.cairn.consensusraft.identity.PeerInquiry;
import io.cairn.consensusraft.inbox.ConnectionObserver;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.PeerMessageReceiver;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.log.CommittedRun;
import io.cairn.consensusraft.log.FetchLog;
import io.cairn.consensusraft.log.LogOpening;
import io.cairn.consensusraft.log.LogPipeline;
import io.cairn.consensusraft.log.LogWork;
import io.cairn.consensusraft.log.RaftMetrics;
import io.cairn.consensusraft.log.TransferReports;
import io.cairn.consensusraft.snapshot.SnapshotTransfers;
import io.cairn.consensusraft.snapshot.TransferMetrics;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.internal.LazyLane;
import io.cairn.internal.UniqueLanes;
import io.cairn.spi.consensus.AbstainingConsensus;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.ForcibleConsensus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import jakarta.inject.Singleton;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The Raft implementation of {@link Consensus}. */
@ThreadSafe
@Singleton
public final class RaftConsensus
    implements QuorumConsensus, ForcibleConsensus, AbstainingConsensus, MetricSource {
  /** The log's directory within the data directory. */
  public static final String DIRECTORY = "member/wal";

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ConsensusOptions options;
  private final RaftSizes sizes;
  private final Disk disk;
  private final Scheduler scheduler;
  private final LazyLane segmentLane;
  private final TimeSource time;
  private final Rng rng;
  private final EventLog events;
  private final ProcessExit exit;
  private final Lane raftLane;
  private final Inbox inbox;
  private final PeerNetwork network;
  private final PeerMessageReceiver peerMessageReceiver;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final RaftMetrics metrics = new RaftMetrics();
  private final TransferMetrics transferMetrics = new TransferMetrics();

  // The optional observer, which must be set before start() is called.
  private @Nullable CoreObserver observer;
  private Predicate<ConsensusException> takesOverLoss = _ -> false;
  private List<ConfigurationChange> forced = List.of();
  private @Nullable Runnable whenAbstaining;

  // Written once by start(), read by any thread.
  private volatile @Nullable Abstention abstention;

  // Written once by start(), read by any thread.
  private volatile @Nullable ForkGuard forkGuard;

  // Written once by start(); until then requests wait in the inbox.
  private volatile @Nullable RaftLoop loop;

  // The encoded history of the data directory. This member sends the history to its peers. Written
  // once by start(), read by the network.
  private volatile Bytes evidence = Bytes.EMPTY;

  // Written once by start(), read by any thread.
  private volatile @Nullable LogWork log;

  // Written once by start(); until then no snapshot is received.
  private volatile @Nullable SnapshotTransfers snapshots;

  // Written once by fetchSnapshot(), read by the thread that stops the member.
  private volatile boolean isFetching;

  /** Creates a member without starting it. */
  public RaftConsensus(
      ConsensusOptions options,
      RaftSizes sizes,
      Disk disk,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog events,
      ProcessExit exit,
      PeerNetwork network) {
    this.options = options;
    this.sizes = sizes;
    this.disk = disk;
    this.scheduler = new UniqueLanes(scheduler);
    this.time = time;
    this.rng = rng;
    this.events = events;
    this.exit = exit;
    this.network = network;
    this.segmentLane = new LazyLane(this.scheduler, "wal-segments");
    this.raftLane = this.scheduler.lane("raft");
    this.inbox =
        new Inbox(
            raftLane,
            () -> started().drain(),
            options.waitingBytesMax(),
            options.waitingProposalsMax());
    this.peerMessageReceiver =
        new PeerMessageReceiver(options.memberId(), options.incarnation(), inbox, events);
    network.receive(PeerNetwork.Channel.CONSENSUS, peerMessageReceiver);
    network.receive(
        PeerNetwork.Channel.SNAPSHOT,
        (from, message) -> {
          SnapshotTransfers transfers = snapshots;
          if (transfers != null) {
            transfers.received(from, message);
          }
        });
    network.admit(peerMessageReceiver);
    network.present(() -> evidence);
    network.watch(new ConnectionObserver(inbox, peerMessageReceiver));
  }

  /**
   * Whether the member that owns the data directory on {@code disk} may have had contact with other
   * members. If so, those members rely on the entries that this member has acknowledged. The member
   * must not be running.
   */
  public static boolean hasMetOthers(Disk disk) throws IOException {
    return new PeerIncarnationsFile(disk, DIRECTORY).mayKnowOthers();
  }

  /**
   * Creates the log of a member whose state was restored from a backup. The member's state machine
   * starts at {@code point}, although it has not applied any entries. The log begins after that
   * point, so members that join later receive a snapshot. The log is durable when this method
   * returns.
   *
   * @param options the member's options, of which only the IDs are used
   * @throws ConsensusException if a log exists already, or the new log cannot be written
   */
  public static void begin(
      ConsensusOptions options, AppliedPoint point, Disk disk, Lane background, EventLog events) {
    LogOpening.begin(options, RaftSizes.STANDARD.wal(), disk, background, events, point);
  }

  /** Registers an observer for a simulation. Call this method before {@link #start}. */
  public void observe(CoreObserver simulationObserver) {
    observer = simulationObserver;
  }

  @Override
  public void whenLogIsLost(Predicate<ConsensusException> takesOver) {
    takesOverLoss = takesOver;
  }

  @Override
  public long truncatedIndex() {
    return LogOpening.cutIndex(options, sizes.wal(), disk);
  }

  @Override
  @ActsAs("any")
  public StoredLog readLog(AppliedPoint applied) {
    PeerIncarnations records = openRecords();
    LogOpening.Opened opened = openLog(applied, records);
    try {
      opened.wal().close();
    } catch (IOException e) {
      throw LogOpening.failure("cannot close the log", e);
    }
    records.know(opened.recovered().configuration());
    List<ConfigurationChange> committed = new ArrayList<>();
    List<ConfigurationChange> uncommitted = new ArrayList<>();
    List<Long> members = new ArrayList<>();
    opened.recovered().configuration().members().forEach(member -> members.add(member.id()));
    for (Entry entry : opened.recovered().entries()) {
      if (entry.kind() == EntryKind.CONFIGURATION) {
        ConfigurationChange change = ChangeFormat.decode(entry.payload());
        (entry.index() <= opened.recovered().hardState().commit() ? committed : uncommitted)
            .add(change);
        members.add(change.member());
      }
    }
    Map<Long, Long> incarnations = new TreeMap<>();
    members.forEach(member -> incarnations.put(member, records.incarnationOf(member)));
    Position end = new Position(opened.terms().lastTerm(), lastIndexOf(opened));
    boolean isRejected = isRejected(records) || !records.refusers().isEmpty();
    return new StoredLog(end, committed, uncommitted, incarnations, isRejected);
  }

  @Override
  public void whenAbstaining(Runnable listener) {
    whenAbstaining = listener;
  }

  @Override
  public List<Long> abstainsFor() {
    Abstention current = abstention;
    return current == null ? List.of() : current.peers();
  }

  @Override
  public CompletionStage<Void> abstain(long peer) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    ask(new RaftRequests.Superseded(peer, future), future);
    return future;
  }

  @Override
  public void resume(long peer) {
    inbox.report(new RaftRequests.Explained(peer));
  }

  @Override
  public void force(List<ConfigurationChange> changes) {
    forced = List.copyOf(changes);
  }

  @Override
  public Position logEnd() {
    ForkGuard guard = forkGuard;
    return guard == null ? new Position(0, 0) : guard.end();
  }

  private LogOpening.Opened openLog(AppliedPoint applied, PeerIncarnations records) {
    LogOpening.Opened opened =
        LogOpening.open(
            options,
            sizes.wal(),
            disk,
            segmentLane.get(),
            events,
            applied,
            records.committed(),
            settings().backlogBytesMax(),
            forced);
    records.knowBindings(opened.wal().recovered());
    return opened;
  }

  @Override
  @ActsAs("any")
  public void start(StateMachine machine) {
    if (loop != null) {
      throw new IllegalStateException("already started");
    }
    PeerIncarnations records = openRecords();
    checkOwnDirectory(records);
    LogOpening.Opened opened = openLog(machine.appliedPoint(), records);
    records.terms(opened.terms().continuing(records.terms()));
    if (!forced.isEmpty()) {
      // A refusal is forgotten only after the log has recorded the new cluster.
      records.own(options.memberId());
      Abstention.override(records, events);
    }
    recordRun(
        records, lastIndexOf(opened), opened.recovered().hardState().commit(), opened.wal()::close);
    CoreObserver looksOn = observer;
    if (looksOn != null) {
      looksOn.recovered(opened.recovered());
    }
    CommittedRun.Membership membership =
        new CommittedRun.Membership(opened.recovered().configuration());
    SnapshotTransfers transfers =
        new SnapshotTransfers(
            new SnapshotTransfers.Member(
                options.memberId(), options.incarnation(), options.snapshotBytesPerSecondMax()),
            machine::sendSnapshot,
            machine::receiveSnapshot,
            new TransferReports(inbox, membership),
            transferSurroundings());
    snapshots = transfers;
    RaftCore core = RaftCore.start(opened.recovered(), settings(), rng.split("raft"));
    ForkGuard guard = new ForkGuard(core, records, exit);
    forkGuard = guard;
    Abstention refusals = new Abstention(records, events, whenAbstaining);
    abstention = refusals;
    long electionNanos = options.electionMillis() * NANOS_PER_MILLI;
    LogWork logWork = new LogWork(opened.wal(), events, exit, looksOn, time, metrics);
    log = logWork;
    Peers peers =
        new Peers(
            network,
            new FrameCodec.Sender(
                options.memberId(), options.incarnation(), options.boot(), lastIndexOf(opened)));
    RaftLoop started =
        new RaftLoop(
            core,
            machine,
            new RaftLoop.Log(
                logWork,
                new LogPipeline(
                    new LazyLane(scheduler, "log"),
                    new LazyLane(scheduler, "apply"),
                    scheduler,
                    inbox),
                membership),
            inbox,
            new RaftLoop.Network(
                peers,
                peerMessageReceiver,
                transfers,
                new IncarnationGuard(
                    core,
                    options.incarnation(),
                    records,
                    new LazyLane(scheduler, "peer-records"),
                    refusal -> {
                      peers.mute();
                      var _ = reportLoss(refusal);
                    }),
                guard,
                new PeerInquiry(core, settings().electionTicks(), network),
                refusals,
                new ElectionTickAdvance(
                    core, settings().electionTicks(), options, network, events)),
            new RaftLoop.Surroundings(time, events, looksOn),
            new RaftLoop.Limits(
                options.boot(),
                sizes.wal().payloadBytesMax(),
                options.requestTimeoutMillis() * NANOS_PER_MILLI,
                electionNanos,
                sizes.kept()));
    peerMessageReceiver.begin(records);
    // Run the first step on the calling thread, before the lane starts. All committed entries have
    // then been applied by the time start() returns.
    started.begin();
    loop = started;
    inbox.drained(Inbox.WakeUpPolicy.NONE);
    scheduleTick(started);
  }

  @Override
  public boolean fetchesSnapshots() {
    return true;
  }

  @Override
  @ActsAs("any")
  public CompletionStage<Void> fetchSnapshot(Supplier<SnapshotSink> sinks) {
    PeerIncarnations records = openRecords();
    checkOwnDirectory(records);
    FetchLog opened =
        FetchLog.open(options, sizes.wal(), disk, segmentLane.get(), events, records.committed());
    recordRun(
        records, opened.found().lastIndex(), opened.found().hardState().commit(), opened::close);
    // The configuration identifies each member's data directory. Take the configuration from the
    // log, because the state machine may have lost its own copy.
    records.know(Objects.requireNonNullElse(opened.found().configuration(), Configuration.EMPTY));
    records.knowBindings(opened.found());
    SnapshotFetch fetch =
        new SnapshotFetch(
            options,
            sinks,
            new SnapshotFetch.Parts(inbox, peerMessageReceiver, records, opened, raftLane, exit),
            transferSurroundings());
    snapshots = fetch.snapshots();
    isFetching = true;
    peerMessageReceiver.begin(records);
    return fetch.begin();
  }

  /**
   * Adds this startup to the data directory's history, and encodes the history for handshakes with
   * peers. On failure, this method closes {@code openLog}.
   */
  private void recordRun(PeerIncarnations records, long lastIndex, long commit, Closeable openLog) {
    PeerIncarnations.Run run =
        new PeerIncarnations.Run(options.boot(), rng.split("run").next() | 1);
    try {
      evidence = records.begin(run, lastIndex, Math.min(commit, lastIndex)).encode();
    } catch (IOException e) {
      try {
        openLog.close();
      } catch (IOException closing) {
        e.addSuppressed(closing);
      }
      throw LogOpening.failure(
          "cannot record this start in '"
              + sizes.wal().directory()
              + "'; check the disk and its free space",
          e);
    }
  }

  private SnapshotTransfers.Surroundings transferSurroundings() {
    return new SnapshotTransfers.Surroundings(
        network, scheduler, time, rng.split("snapshot"), events, transferMetrics);
  }

  @Override
  public void collect(MetricSink sink) {
    LogWork written = log;
    RaftLoop running = loop;
    if (running != null) {
      running.collect(sink);
    }
    transferMetrics.collect(sink);
    metrics.collect(sink, inbox.waiting(), written == null ? 0 : written.writtenBytes());
  }

  @Override
  public void propose(Proposal proposal) {
    take(inbox.offer(proposal, proposal), proposal);
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    take(inbox.offer(new RaftRequests.Change(change, proposal), proposal), proposal);
  }

  @Override
  public CompletionStage<Long> readIndex() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    ask(new RaftRequests.Read(future), future);
    return future;
  }

  @Override
  public long tryReadIndex() {
    RaftLoop running = loop;
    if (running == null) {
      return NO_INDEX;
    }
    return running.statusPublisher().readable();
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    ask(new RaftRequests.Transfer(member, future), future);
    return future;
  }

  @Override
  public void distrustLeader(long term) {
    inbox.report(new Input.Distrust(term));
  }

  @Override
  public ConsensusStatus status() {
    RaftLoop running = loop;
    return running == null
        ? new ConsensusStatus(Leadership.NONE, 0, 0, io.cairn.spi.consensus.Configuration.EMPTY)
        : running.statusPublisher().status();
  }

  /** A new term is published before the vote for it leaves. */
  @Override
  public long vouchedTerm() {
    return status().leadership().term();
  }

  @Override
  public long acknowledgedIndex(long member) {
    RaftLoop running = loop;
    return running == null ? 0 : running.statusPublisher().acknowledged(member);
  }

  @Override
  public void stop() {
    beginStop().join();
  }

  /** Starts the shutdown. Repeated calls return the same future. */
  CompletableFuture<Void> beginStop() {
    if (inbox.close(new RaftRequests.Stop(ended)) && loop == null && !isFetching) {
      ended.complete(null);
    }
    return ended;
  }

  private static void take(Inbox.Admission admission, Proposal proposal) {
    switch (admission) {
      case TAKEN -> {}
      case OVERLOADED -> proposal.dropped(DropReason.OVERLOADED);
      case CLOSED -> proposal.dropped(DropReason.STOPPED);
    }
  }

  private void ask(RaftRequests request, CompletableFuture<?> future) {
    if (!inbox.offer(request)) {
      future.completeExceptionally(
          new ConsensusException(ConsensusException.Kind.STOPPED, "the member has stopped"));
    }
  }

  private static long lastIndexOf(LogOpening.Opened opened) {
    return opened.recovered().applied() + opened.recovered().entries().size();
  }

  private PeerIncarnations openRecords() {
    try {
      return PeerIncarnations.open(
          new PeerIncarnationsFile(disk, sizes.wal().directory()), events, observer);
    } catch (IOException e) {
      throw LogOpening.failure(
          "cannot read the file that tracks the data directories of other members", e);
    }
  }

  /** Fails if other members have refused this data directory before. */
  private void checkOwnDirectory(PeerIncarnations records) {
    if (forced.isEmpty() && isRejected(records)) {
      throw reportLoss(new IncarnationGuard.Refused("refused at an earlier start"));
    }
  }

  private boolean isRejected(PeerIncarnations records) {
    return records.refuses(options.memberId(), options.incarnation(), options.boot()) != null;
  }

  /**
   * Reports the loss of the log. The process exits unless a registered handler deals with the loss.
   */
  private ConsensusException reportLoss(IncarnationGuard.Refused refusal) {
    String message = IncarnationGuard.refused(options.memberId());
    ConsensusException loss = ConsensusException.logLost(message, refusal);
    if (!takesOverLoss.test(loss)) {
      throw exit.fail(message, refusal);
    }
    return loss;
  }

  private void scheduleTick(RaftLoop running) {
    long intervalNanos = options.heartbeatMillis() * NANOS_PER_MILLI;
    long scheduled = time.nanos();
    scheduler.after(
        intervalNanos,
        raftLane,
        () -> {
          if (running.statusPublisher().status().leadership().self()
              && time.nanos() - scheduled > 2 * intervalNanos) {
            metrics.lateHeartbeats.increment();
          }
          running.tick();
          if (!running.isStopped()) {
            scheduleTick(running);
          }
        });
  }

  private Settings settings() {
    int ticks = Math.max(2, options.electionMillis() / options.heartbeatMillis());
    Settings defaults = Settings.of(ticks);
    MemoryBounds bounds = MemoryBounds.of(options.waitingBytesMax());
    long backlogBytes = Math.min(bounds.backlogBytes(), sizes.backlogBytesMax());
    return new Settings(
        defaults.electionTicks(),
        defaults.heartbeatTicks(),
        options.preVote(),
        sizes.appendBytesMax(),
        sizes.inflightMax(),
        bounds.inflightBytes(),
        defaults.applyBytesMax(),
        bounds.pendingBytes(),
        defaults.readsMax(),
        sizes.kept().memoryBytes(),
        backlogBytes,
        // A member that was offline may have to receive all entries that the leader has retained.
        // So the limit on unapplied entries must be at least the log retention limit.
        Math.max(backlogBytes, sizes.kept().bytes()));
  }

  private RaftLoop started() {
    RaftLoop running = loop;
    if (running == null) {
      throw new IllegalStateException("not started yet");
    }
    return running;
  }
}
