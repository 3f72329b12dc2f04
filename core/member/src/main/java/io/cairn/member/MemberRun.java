// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Lazy;
import io.cairn.archive.archiver.Archiver;
import io.cairn.internal.Callbacks;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.Departure;
import io.cairn.kernel.cluster.FirstUse;
import io.cairn.kernel.cluster.IdAssignedException;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.member.StartResult.Restart;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member. Its {@linkplain #start start} is a list of phases.
 *
 * <p>The host ends a run with {@link #stopArchiver} and {@link #stop}, stops the network and the
 * lanes, and calls {@link #close}. These calls must not overlap with a step of the start.
 */
@Singleton
public final class MemberRun implements AutoCloseable {
  /** The parts that can be created only when the directory is open. */
  static final class Parts {
    private final Lazy<Consensus> consensus;
    private final Lazy<EngineDirectories> engines;
    private final Lazy<EngineRebuild.Parts> rebuild;
    private final Lazy<Kernel> kernel;
    private final Lazy<Optional<Archiver>> archiver;
    private final Lazy<ForcedStart> forcedStart;
    private final Lazy<OtherStores> otherStores;

    @Inject
    Parts(
        Lazy<Consensus> consensus,
        Lazy<EngineDirectories> engines,
        Lazy<EngineRebuild.Parts> rebuild,
        Lazy<Kernel> kernel,
        Lazy<Optional<Archiver>> archiver,
        Lazy<ForcedStart> forcedStart,
        Lazy<OtherStores> otherStores) {
      this.consensus = consensus;
      this.engines = engines;
      this.rebuild = rebuild;
      this.kernel = kernel;
      this.archiver = archiver;
      this.forcedStart = forcedStart;
      this.otherStores = otherStores;
    }
  }

  /** Does its work, and returns what the next phase has to wait for. It may also end the start. */
  private interface Phase {
    CompletableFuture<?> begin(Steps steps) throws IOException;
  }

  private final MemberSettings settings;
  private final MemberHost host;
  private final DataDirectory home;
  private final Replication replication;
  private final AutoRepair repair;
  private final AutoRejoin rejoin;
  private final ForceOption force;
  private final MemberNetwork network;
  private final Parts parts;
  private final EventLog log;
  private final CompletableFuture<StartResult> result = new CompletableFuture<>();
  private final CompletableFuture<Departure> departed = new CompletableFuture<>();

  /** Completes if peers prove during the start that the log is lost. It is cancelled afterwards. */
  private final CompletableFuture<ConsensusException> loss = new CompletableFuture<>();

  /** Completes with a member of another store that has the id of this new one. */
  private final CompletableFuture<String> caller = new CompletableFuture<>();

  private CompletableFuture<Void> announced = new CompletableFuture<>();
  private boolean mayClose;
  private Optional<Kernel> opened = Optional.empty();
  private Optional<Archiver> archiver = Optional.empty();
  private Optional<EngineRebuild.Fetch> fetch = Optional.empty();

  @Inject
  MemberRun(
      MemberSettings settings,
      MemberHost host,
      DataDirectory home,
      Replication replication,
      AutoRepair repair,
      AutoRejoin rejoin,
      ForceOption force,
      MemberNetwork network,
      Parts parts,
      EventLog log) {
    this.settings = settings;
    this.host = host;
    this.home = home;
    this.replication = replication;
    this.repair = repair;
    this.rejoin = rejoin;
    this.force = force;
    this.network = network;
    this.parts = parts;
    this.log = log;
  }

  /**
   * Starts the member. The steps run on the calling thread until one has to wait for peers or
   * lanes.
   *
   * @param previous the result of this process's previous run, if that asked for a restart
   * @param executor runs the later steps, one at a time. They may block on the disk
   */
  public CompletableFuture<StartResult> start(
      Optional<Restart> previous, Executor executor, CompletableFuture<?> stopRequested) {
    // Discovery and shared logs end their blocking calls with an exception if a stop is requested.
    Steps steps =
        new Steps(
            executor,
            result,
            failure ->
                stopRequested.isDone() && !home.isOpen()
                    ? new StartResult.Stopped()
                    : failed(failure));
    List<Phase> phases =
        List.of(
            _ -> home.open(previous, steps),
            this::prepareEngine,
            this::openKernel,
            this::startKernel,
            this::connect,
            this::settle,
            this::askFounders,
            _ -> parts.otherStores.get().listen(kernel(), caller),
            this::judgeData,
            _ -> repair.reported(),
            this::awaitPlugins,
            this::createUsers,
            this::serve);
    steps.after(done(), _ -> run(phases.iterator(), steps));
    // A callback on stopRequested itself would keep this run's memory reachable after a restart.
    var _ =
        CompletableFuture.anyOf(stopRequested, result)
            .whenComplete((_, _) -> executor.execute(() -> steps.end(new StartResult.Stopped())));
    return result;
  }

  /** Runs the remaining phases. A lost log or a departure cuts any of them short. */
  private void run(Iterator<Phase> phases, Steps steps) throws IOException {
    CompletableFuture<?> phase = phases.next().begin(steps);
    steps.after(
        CompletableFuture.anyOf(phase, departed, loss).handle((_, _) -> true),
        _ -> {
          if (loss.isDone()) {
            throw loss.join();
          } else if (departed.isDone()) {
            leave(steps);
          } else {
            steps.after(phase, _ -> run(phases, steps));
          }
        });
  }

  private static CompletableFuture<?> done() {
    return CompletableFuture.allOf();
  }

  private Kernel kernel() {
    return opened.orElseThrow();
  }

  private CompletableFuture<?> prepareEngine(Steps steps) throws IOException {
    if (replication.rejoins() && parts.consensus.get() instanceof QuorumConsensus quorum) {
      quorum.whenLogIsLost(this::takeOverLoss);
    }
    Optional<Finding> damage = repair.prepare(parts.engines.get(), parts.consensus.get());
    if (damage.isEmpty()) {
      return done();
    }
    // No leader would send a snapshot to a removed member.
    var _ =
        steps
            .untilEnd(rejoin.watchRemoval(home.identity()))
            .thenRun(() -> departed.complete(Departure.REMOVED));
    EngineRebuild.Fetch begun = repair.fetch(parts.rebuild.get(), damage.get());
    fetch = Optional.of(begun);
    // Consensus has accepted the log by now. If the log is lost, a record of the rebuild would only
    // displace that of a pending rejoin.
    repair.recordFetch(parts.engines.get(), damage.get());
    startNetwork();
    return explained(
        CompletableFuture.anyOf(begun.installed(), begun.cleared()),
        "the storage engine cannot be rebuilt");
  }

  private CompletableFuture<?> openKernel(Steps steps) throws IOException {
    if (fetch.isPresent()) {
      return restart(
          fetch.get().cleared().isDone()
              ? "the storage engine is readable again; restarting to use it"
              : "the storage engine has been replaced; restarting to use it",
          steps);
    }
    opened = Optional.of(parts.kernel.get());
    return takesOver()
        ? parts.forcedStart.get().prepare(kernel(), parts.consensus.get(), steps)
        : done();
  }

  private boolean takesOver() {
    return force.isPending() && replication.sharedLogName().isEmpty();
  }

  private CompletableFuture<?> startKernel(Steps steps) throws IOException {
    host.publish(kernel());
    archiver = parts.archiver.get();
    StoreFutures.relay(kernel().departed(), departed);
    Callbacks.whenDone(
        kernel().rivals().found(), log, (_, _) -> host.addCheck("rival", kernel().rivals()));
    host.opened(kernel());
    announced = replication.start(kernel()).toCompletableFuture();
    home.recordFirstStart();
    // A survivor contacts no former peer, because its directory may be a copy.
    return takesOver() ? announced : done();
  }

  private CompletableFuture<?> connect(Steps steps) {
    startNetwork();
    host.connected(kernel());
    log.info("now serving peer traffic");
    return announced.handle((_, _) -> true);
  }

  private void startNetwork() {
    MemberIdentity self = home.identity();
    network.start(self.clusterId(), self.memberId(), self.incarnation(), self.boot());
  }

  /** Continues when the cluster has accepted or refused the member. */
  private CompletableFuture<?> settle(Steps steps) throws IOException {
    if (announced.state() == Future.State.FAILED
        && announced.exceptionNow() instanceof IdAssignedException assigned) {
      home.adopt(assigned.id());
      return restart(String.valueOf(assigned.getMessage()), steps);
    }
    explained(announced, "the member could not publish its attributes").join();
    if (force.isPending()) {
      repair.trustEngine();
      home.recordTakeover();
    }
    rejoin.started(home.identity().memberId());
    return done();
  }

  /** This member already responds, so of two that start at once, at least one finds the other. */
  private CompletableFuture<?> askFounders(Steps steps) {
    return replication.sharedLogName().isEmpty() && OtherStores.isAlone(kernel())
        ? steps.then(
            parts.otherStores.get().askFounders(home.identity().clusterId()),
            urls -> home.learn(steps, StartAction.Fact.ALONE, urls))
        : done();
  }

  private CompletableFuture<?> judgeData(Steps steps) throws IOException {
    if (caller.isDone()) {
      home.recordCaller(caller.join());
      home.learn(steps);
    }
    return settings.start().comparesData() && home.identity().boot() > 1
        ? requireEqualData(kernel())
        : done();
  }

  /** The member keeps voting while it waits, so that the others can withdraw a requirement. */
  private CompletableFuture<?> awaitPlugins(Steps steps) throws IOException {
    repair.finish(kernel());
    return new PluginComparison(kernel().members(), home.identity().memberId(), host, log).start();
  }

  private CompletableFuture<?> createUsers(Steps steps) {
    mayClose =
        host.closesStoreInUse()
            || !FirstUse.hasServed(
                kernel().members().membership(), kernel().published().state().revision());
    return explained(
        host.initialUsers()
            .filter(_ -> mayClose)
            .map(kernel().auth()::initialize)
            .orElseGet(CompletableFuture::allOf),
        "cannot apply --initial-users-file or the root password");
  }

  private CompletableFuture<?> serve(Steps steps) {
    Kernel kernel = kernel();
    if (!loss.cancel(false)) {
      throw loss.join();
    }
    if (host.initialUsers().isPresent() && !kernel.auth().isEnabled()) {
      throw new StartRefusal(
          "the store is open, although users are configured. "
              + (mayClose
                  ? "They apply only to a store that never had users or roles. Remove"
                  : "A root password applies only to a store that has not served yet. If it was"
                      + " restored without users, and no client has used it, restore it again."
                      + " Otherwise remove")
              + " ETCD_ROOT_PASSWORD, ETCD_ROOT_PASSWORD_FILE and"
              + " --initial-users-file (in the chart, auth.users). To enable authentication, then"
              + " run 'etcdctl user add root', or 'user passwd root' if that user exists, and"
              + " 'etcdctl auth enable'");
    }
    if (settings.upkeep().redirectsClients()) {
      // Under this name, /readyz lists the same checks as etcd does.
      host.addCheck("linearizable_read", kernel.enableRedirects());
    }
    steps.end(new StartResult.Serving(kernel));
    return done();
  }

  private CompletableFuture<Void> requireEqualData(Kernel kernel) {
    String id = MemberIds.text(home.identity().memberId());
    EventLog.Field self = field("local-member-id", id);
    log.info("starting initial corruption check", self);
    return explained(kernel.findDifferingMembers(), "the member's data could not be read")
        .thenAccept(differing -> {
          if (!differing.isEmpty()) {
            throw new StartRefusal(
                ("%s found data inconsistency with peers %s; if a majority agrees with those"
                        + " peers, remove this member, add it again and start it with an empty"
                        + " data directory")
                    .formatted(id, differing.stream().map(MemberIds::text).toList()));
          }
          log.info("initial corruption checking passed; no corruption", self);
        });
  }

  /** Ends the start of a member whose id has been removed from the cluster. */
  private void leave(Steps steps) throws IOException {
    switch (departed.join()) {
      case SUPERSEDED -> throw StartRefusal.superseded();
      case FORKED -> throw StartRefusal.forked();
      case REMOVED -> {}
    }
    steps.after(
        replication.rejoins()
            ? rejoin.replacesRemoved(home.identity().memberId())
            : CompletableFuture.completedFuture(false),
        isReplaced -> {
          if (isReplaced) {
            throw StartRefusal.logLost(
                "the data directory is an older copy and belongs to a member that has been"
                    + " replaced");
          }
          steps.end(new StartResult.Removed());
        });
  }

  private CompletableFuture<?> restart(String reason, Steps steps) {
    log.info(reason);
    steps.end(new Restart(reason, false));
    return done();
  }

  private StartResult failed(Throwable failure) {
    StartResult.Refused refused =
        failure instanceof IOException io
            ? new StartResult.Refused(home.describe(io), List.of(), io)
            : new StartResult.Refused(failure);
    Restart restart =
        new Restart(
            refused.message(),
            replication.rejoins() && !force.isPending() && StartRefusal.isLogLost(failure));
    if (repairsAtNextStart(failure)) {
      log.error(
          "the storage engine is damaged; restarting to rebuild it",
          field("error", restart.reason()));
    } else if (restart.rejoins()) {
      log.warn(
          "this member cannot keep its id; restarting to rejoin its cluster",
          field("error", restart.finding()));
    } else {
      return refused;
    }
    return restart;
  }

  private static <T extends @Nullable Object> CompletableFuture<T> explained(
      CompletionStage<T> stage, String what) {
    return stage
        .toCompletableFuture()
        .exceptionally(failure -> {
          Throwable cause = StoreFutures.cause(failure);
          throw new IllegalStateException(what + ": " + cause.getMessage(), cause);
        });
  }

  private boolean takeOverLoss(ConsensusException found) {
    if (loss.complete(found)) {
      return true;
    }
    host.restartToRejoin();
    return false;
  }

  /**
   * Reports a fatal failure, from any thread. Returns whether the next start rebuilds the engine,
   * because this failure or an earlier one was caused by damage.
   */
  public boolean repairsAtNextStart(Throwable failure) {
    return repair.repairsAtNextStart(failure);
  }

  /** Whether this member has to stop with data that its cluster lacks. */
  public boolean needsOperator() {
    return caller.isDone() || departed.getNow(Departure.REMOVED) == Departure.FORKED;
  }

  /** Completes when this member does not belong to its cluster, and has to stop. Call this once. */
  public CompletionStage<Void> departed() {
    return result
        .thenCompose(started ->
            started instanceof StartResult.Serving
                ? CompletableFuture.anyOf(
                    departed.thenAccept(this::report),
                    caller.thenAccept(who -> log.error(StartRefusal.secondStore(who).getMessage())))
                : departed.thenApply(Object.class::cast))
        .thenAccept(_ -> {});
  }

  private void report(Departure how) {
    switch (how) {
      case SUPERSEDED -> {
        log.warn(StartRefusal.superseded().getMessage());
        if (replication.rejoins()) {
          host.restartToRejoin();
        }
      }
      case FORKED -> log.error(StartRefusal.forked().getMessage());
      case REMOVED -> {}
    }
  }

  /** Stops the continuous backup. The stage completes when the last changes have been uploaded. */
  public CompletionStage<Void> stopArchiver() {
    return archiver.map(Archiver::stop).orElseGet(CompletableFuture::allOf);
  }

  /** Abandons an unfinished start, stops consensus, and makes all applied entries durable. */
  public void stop() {
    result.complete(new StartResult.Stopped());
    recordDeparture();
    fetch.ifPresent(EngineRebuild.Fetch::stop);
    opened.ifPresent(Kernel::stop);
  }

  /** Records in the directory why the member has to stop, if it has to. No lane is needed. */
  public void recordDeparture() {
    try {
      if (departed.isDone()) {
        home.recordDeparture(departed.join());
      } else if (caller.isDone()) {
        home.recordCaller(caller.join());
      }
    } catch (IOException e) {
      log.error("cannot record why this member stops", field("error", home.describe(e)));
    }
  }

  /**
   * Refuses new reads, and returns whether one still runs on its caller's thread. The lanes must
   * have stopped.
   */
  public boolean stopReads() {
    return opened.map(kernel -> kernel.published().state().store().stopReads()).orElse(false);
  }

  /** Releases the memory and the engine. The lanes must have stopped, because reads run on them. */
  @Override
  public void close() {
    opened.ifPresent(Kernel::close);
  }
}
