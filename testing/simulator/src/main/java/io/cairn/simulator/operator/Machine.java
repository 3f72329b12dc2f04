// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensusraft.log.LogOpening;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.SplitMixRng;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.member.ConsensusSource;
import io.cairn.member.InitialCluster;
import io.cairn.member.MemberSettings;
import io.cairn.member.Naming;
import io.cairn.member.StartResult;
import io.cairn.member.StorageSource;
import io.cairn.simulator.cluster.SimulatedDirectory;
import io.cairn.simulator.cluster.SimulatedServer;
import io.cairn.simulator.engines.Storage;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.NetworkEnd;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.postgres.SimulatedDatabase;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a volume, options and at most one process. A supervisor restarts the process after
 * a crash or at its own request. A process that gives up stays down until the operator acts.
 */
@OnLane("simulation")
final class Machine implements SimulatedServer.Owner {
  /** How often the leader compares the members' data. */
  static final long COMPARISON_MILLIS = 5_000;

  private static final String TOKEN = "token";

  /** About this many disk operations are needed for a start. */
  private static final int START_OPERATIONS = 60;

  enum Flag {
    EXISTING,
    FORCE_NEW_CLUSTER,
    ACCEPT_DATA_LOSS,
    AUTO_REJOIN,
    NO_AUTO_REPAIR,
    INITIAL_CORRUPT_CHECK,
    NO_ARCHIVE_KEY,
    NO_ARCHIVE_GUARD
  }

  private record Running(MemberLife life, NetworkEnd network, SimulatedServer server) {}

  final int number;
  final List<SimulatedDirectory> formerVolumes = new ArrayList<>();

  // The operator sets these fields for the next start.
  final Set<Flag> flags = EnumSet.noneOf(Flag.class);
  String url;
  List<Machine> initialCluster;
  SimulatedDirectory volume;

  /** The shared log, or null for Raft. */
  @Nullable SimulatedDatabase schema;

  /** Whether the incident gives this member a reason to stop or to repair itself (V2). */
  boolean isSuspect;

  /** Runs when a peer refuses the process as removed. */
  Runnable whenRefusedAsRemoved = () -> {};

  private final Site site;
  private @Nullable Running running;
  private EventQueue.@Nullable Event nextStart;
  private @Nullable Kernel kernel;

  /** The log and the exit message of the latest process. */
  private final List<String> said = new ArrayList<>();

  private boolean isServing;
  private boolean hasGivenUp;
  private boolean repairs;
  private long revision;
  private String timeline = "";

  Machine(Site site, int number) {
    this.site = site;
    this.number = number;
    this.url = SimulatedNetwork.urlOf(number);
    this.initialCluster = site.machines;
    this.volume = emptyVolume();
  }

  boolean isServing() {
    return isServing;
  }

  boolean leads() {
    return isServing && kernel().memberStatus().leadership().self();
  }

  /** Whether the process leads under one of these ids, even if it does not serve yet. */
  boolean leadsAs(List<Long> ids) {
    return kernel != null
        && !hasGivenUp
        && kernel.memberStatus().leadership().self()
        && ids.contains(kernel.memberStatus().memberId());
  }

  /** Whether the operator has killed the process. */
  boolean isDown() {
    return running == null;
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  /** Whether the process rebuilds a diverged engine. */
  boolean repairs() {
    return repairs;
  }

  boolean hasSaid(String words) {
    return said.stream().anyMatch(line -> line.contains(words));
  }

  /** The last revision that the member has served. */
  long revision() {
    return revision;
  }

  /** The timeline to which the process has archived. */
  String timeline() {
    return timeline;
  }

  Kernel kernel() {
    return Objects.requireNonNull(kernel);
  }

  /** Whether the member's own list has a voter at {@code peerUrl} that has never started. */
  boolean expects(String peerUrl) {
    return kernel != null
        && kernel.members().membership().voters().stream()
            .anyMatch(voter -> voter.name().isEmpty() && voter.peerUrls().contains(peerUrl));
  }

  boolean lists(String peerUrl) {
    return kernel != null
        && kernel.members().membership().members().stream()
            .anyMatch(member -> member.peerUrls().contains(peerUrl));
  }

  long founderId() {
    return Naming.LITERAL.founderId(List.of(url), TOKEN);
  }

  /** Sends a client's request, which fails if the member does not serve or exits. */
  <T> CompletableFuture<T> call(Function<Kernel, CompletionStage<T>> request) {
    CompletableFuture<T> response = new CompletableFuture<>();
    if (running == null || !isServing) {
      response.cancel(false);
    } else {
      running.life().whenOver(() -> response.cancel(false));
      running.life().enter(() -> StoreFutures.relay(request.apply(kernel()), response));
    }
    return response;
  }

  void mount(SimulatedDirectory other) {
    volume = other;
    isSuspect = true;
  }

  void mountEmpty() {
    mount(emptyVolume());
  }

  private SimulatedDirectory emptyVolume() {
    return new SimulatedDirectory(toString(), site.queue, Storage.model(), newRng());
  }

  private Rng newRng() {
    return new SplitMixRng(site.dice.next());
  }

  /** Creates the Raft log of a restored directory. */
  void beginLog(MemberIdentity self, AppliedPoint point) {
    MemberLife tool =
        new MemberLife(site.queue, "cairnutl", MemberLife.Machine.HEALTHY, newRng(), this);
    ConsensusOptions options =
        new ConsensusOptions(
            self.clusterId(),
            self.memberId(),
            self.incarnation(),
            self.boot(),
            List.of(),
            site.knobs.heartbeatMillis(),
            site.knobs.electionMillis(),
            true,
            site.knobs.requestMillis(),
            0,
            0,
            0,
            false,
            true);
    LogOpening.begin(
        options,
        new WalOptions(RaftConsensus.DIRECTORY, site.knobs.segmentBytes(), 1),
        volume.disk(),
        tool.lane("caller"),
        tool,
        point);
    tool.kill();
  }

  void start() {
    start(Optional.empty());
  }

  /** Starts the member once without {@code --force-new-cluster}, if that option is used up. */
  void renewForceOption() {
    flags.remove(Flag.FORCE_NEW_CLUSTER);
    if (hasUsedForceOption()) {
      start();
      site.await("a start without the option", () -> !hasUsedForceOption());
    }
  }

  private boolean hasUsedForceOption() {
    return volume.disk().exists("member/FORCED");
  }

  private void start(Optional<StartResult.Restart> previous) {
    kill();
    MemberLife life =
        new MemberLife(site.queue, toString(), MemberLife.Machine.HEALTHY, newRng(), this);
    Running next =
        new Running(
            life,
            site.network.attach(number, url, life),
            new SimulatedServer(this, options(), site.knobs, site.reached, newRng()));
    running = next;
    next.network().whenRefusedAsRemoved(() -> whenRefusedAsRemoved.run());
    timeline = "";
    repairs = !flags.contains(Flag.NO_AUTO_REPAIR);
    if (site.isStormy() && site.oneIn(2)) {
      volume
          .disk()
          .cutPowerAfter(
              site.dice.below(START_OPERATIONS),
              () -> {
                site.reached.count("power cuts during a start");
                restartLater(Optional.empty());
              });
    }
    next.server().start(life, volume.disk(), next.network(), Naming.LITERAL, previous);
  }

  private SimulatedServer.Options options() {
    Map<String, List<String>> urls = new TreeMap<>();
    initialCluster.forEach(each -> urls.put(each.toString(), List.of(each.url)));
    long comparisonNanos = COMPARISON_MILLIS * Site.MILLI;
    return new SimulatedServer.Options(
        new InitialCluster(toString(), urls, flags.contains(Flag.EXISTING), TOKEN, List.of(url)),
        new MemberSettings.Start(
            flags.contains(Flag.FORCE_NEW_CLUSTER),
            flags.contains(Flag.ACCEPT_DATA_LOSS),
            flags.contains(Flag.INITIAL_CORRUPT_CHECK),
            false,
            !flags.contains(Flag.NO_ARCHIVE_GUARD)),
        new MemberSettings.Upkeep(
            !flags.contains(Flag.NO_AUTO_REPAIR), flags.contains(Flag.AUTO_REJOIN), true, 0),
        new KernelOptions.Comparisons(comparisonNanos, comparisonNanos),
        new KernelOptions.Retention.Everything(),
        Optional.of(site.bucket.options(!flags.contains(Flag.NO_ARCHIVE_KEY))));
  }

  /** Ends the process when its state is durable. An orderly stop would block the only thread. */
  void stop() {
    site.await(
        "a durable state",
        () -> {
          var _ = site.attempt(this, store -> store.flusher().flushDurably().thenApply(_ -> true));
          return !isServing
              || kernel().flusher().durableIndex() == kernel().published().state().appliedIndex();
        });
    kill();
  }

  void kill() {
    clearAway(false);
    said.clear();
    hasGivenUp = false;
  }

  void crash(boolean power) {
    if (running != null && running.life().isAlive()) {
      clearAway(power);
      restartLater(Optional.empty());
    }
  }

  void pauseUntil(long nanos) {
    if (running != null) {
      running.life().pauseUntil(nanos);
    }
  }

  void setClock(long errorMillis) {
    Objects.requireNonNull(running).life().change(new MemberLife.Machine(1, errorMillis, 1));
  }

  private void clearAway(boolean power) {
    halt();
    if (running != null) {
      var _ = volume.processDied(power, site.dice);
      running.server().close();
      running = null;
      kernel = null;
    }
  }

  /** Ends the process, whose code may still be on the stack. */
  private void halt() {
    isServing = false;
    if (nextStart != null) {
      nextStart.cancel();
    }
    if (running != null) {
      running.life().kill();
      site.network.died(running.network(), true);
    }
  }

  private void restartLater(Optional<StartResult.Restart> previous) {
    halt();
    nextStart =
        site.queue.after(
            site.dice.below(300) * Site.MILLI, this + " restarts", () -> start(previous));
  }

  private void giveUp(String message) {
    halt();
    requireSuspect(message);
    said.add(message);
    hasGivenUp = true;
  }

  private void requireSuspect(String message) {
    site.queue.note(this + " stops: " + message);
    if (!isSuspect) {
      site.fail("V2", "the healthy member " + this + " stops: " + message);
    }
  }

  @Override
  public ConsensusSource consensus(Surroundings around) {
    if (schema != null) {
      return new SchemaPlugin(schema, newRng())
          .source(around, flags.contains(Flag.ACCEPT_DATA_LOSS));
    }
    return new ConsensusSource(
        options -> Parts.ofCairn().consensus().of(site.knobs).member(options, around),
        new RaftPlugin().stoppedMember(),
        Optional.empty());
  }

  @Override
  public StorageSource storage() {
    return new StorageSource(volume.backend(), true, volume::openEngine);
  }

  @Override
  public void opened(Kernel opened, boolean joins) {
    kernel = opened;
  }

  @Override
  public void reached(StartResult result) {
    volume.disk().keepPower();
    switch (result) {
      case StartResult.Serving _ -> {
        isServing = true;
        flags.remove(Flag.ACCEPT_DATA_LOSS);
        if (site.oneIn(2)) {
          flags.remove(Flag.FORCE_NEW_CLUSTER); // Otherwise the operator forgets it.
        }
        if (this != site.spare) {
          site.ledger.greet(this);
        }
      }
      case StartResult.Restart restart -> {
        requireSuspect(restart.reason());
        restartLater(Optional.of(restart));
      }
      case StartResult.Refused refusal -> giveUp(refusal.message() + " " + refusal.hints());
      case StartResult.Removed _, StartResult.Stopped _ ->
          giveUp("the member has been permanently removed");
    }
  }

  @Override
  public void ended(String what, Throwable cause) {
    volume.disk().keepPower();
    if (Objects.requireNonNull(running).server().repairsAtNextStart(cause)) {
      requireSuspect(cause.toString());
      restartLater(Optional.empty());
    } else if (what.equals(MemberLife.UNCAUGHT)) {
      site.fail(
          "stop",
          this
              + " exited: "
              + cause
              + " at "
              + List.of(cause.getStackTrace()).stream().limit(5).toList());
    } else {
      giveUp(what);
    }
  }

  @Override
  public void restartToRejoin() {
    requireSuspect("it cannot keep its id");
    restartLater(Optional.empty());
  }

  @Override
  public void ran() {
    if (isServing) {
      revision = kernel().published().state().revision();
    }
  }

  @Override
  public void logged(String message, EventLog.Field... fields) {
    site.reached.count("log: " + message);
    Map<String, String> values = new TreeMap<>();
    for (EventLog.Field field : fields) {
      values.put(field.name(), String.valueOf(field.value()));
    }
    String line = message + " " + values;
    // The advice in a refusal concerns the caller, unless it says otherwise.
    if (!message.equals("refused a request to join") || line.contains("this member")) {
      said.add(line);
    }
    if (line.contains(Bucket.SECRET)) {
      site.fail("V4", this + " logs the archive's key: " + message);
    } else if (message.equals("archiving")) {
      timeline = values.getOrDefault("timeline", "");
    } else if (message.equals("this member has repaired itself")
        && "none".equals(values.get("kept-files"))
        && !line.contains("is empty")) {
      site.fail("V1", this + " has not kept the replaced files: " + line);
    }
  }

  /** The state and the last words of the process. */
  String describe() {
    return this
        + " "
        + flags
        + (isServing
            ? " serves"
            : " says " + said.subList(Math.max(0, said.size() - 2), said.size()));
  }

  @Override
  public String toString() {
    return "m" + number;
  }
}
