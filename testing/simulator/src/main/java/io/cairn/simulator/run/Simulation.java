// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.InvariantViolation;
import io.cairn.simulator.check.CancellationCheck;
import io.cairn.simulator.check.LockCheck;
import io.cairn.simulator.check.OrderedCheck;
import io.cairn.simulator.check.Violation;
import io.cairn.simulator.check.WatchCheck;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.core.RandomCluster;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.History;
import io.cairn.simulator.history.Hold;
import io.cairn.simulator.load.Administrator;
import io.cairn.simulator.load.Credentials;
import io.cairn.simulator.load.LoadClient;
import io.cairn.simulator.load.LockingClient;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.load.QuittingClient;
import io.cairn.simulator.load.Recorder;
import io.cairn.simulator.load.WatchingClient;
import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.postgres.SimulatedPostgres;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one plan in five phases. (a) Faults are injected, and every invariant is checked. (b) A
 * majority is repaired and connected, while all other members stay broken. (c) The majority must
 * serve requests again within a time limit. (d) All members are repaired, and must agree. (e) The
 * histories are checked.
 */
@OnLane("simulation")
public final class Simulation {
  private static final long MILLI = 1_000_000;
  private static final int PROBE_CLIENT = 99;
  private static final int FIRST_WATCHER = 100;
  private static final int LOCKERS = 3;

  /**
   * If a plan has more than this many watchers, each watcher covers a single key. Otherwise too
   * many clients would receive every event.
   */
  private static final int MANY_WATCHERS = 20;

  private final Plan plan;
  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Rng rng;
  private final Recorder recorder = new Recorder();
  private final Nemesis nemesis;
  private final LeaseQueries leaseQueries = new LeaseQueries();
  private final Repairs repairs;
  private final List<LoadClient> clients = new ArrayList<>();
  private final List<WatchingClient> watchers = new ArrayList<>();

  private final List<LockingClient> lockers = new ArrayList<>();
  private final List<QuittingClient> quitters = new ArrayList<>();
  private final Set<Integer> promptWatchers = new TreeSet<>();
  private final List<Violation> violations = new ArrayList<>();

  /**
   * The number of calls made at the start of the run, while all members were healthy. Each of these
   * calls must get a response.
   */
  private int mustComplete;

  /** The calls that were made while a founder still waited for its peers. They may time out. */
  private int earlyCalls;

  private Simulation(Plan plan, Parts parts) {
    this.plan = plan;
    this.rng = new SplitMixRng(plan.seed()).split("run");
    this.cluster = new SimulatedCluster(plan.members(), plan.knobs(), parts, rng.split("cluster"));
    this.queue = cluster.queue();
    this.nemesis = new Nemesis(cluster, clients);
    this.repairs = new Repairs(cluster, rng);
  }

  /**
   * Runs a plan with the default consensus and storage. A second simulation uses the same seed to
   * test the Raft cores on their own. The outcome lists all violations.
   */
  public static Outcome run(Plan plan) {
    if (plan.hasIncidents()) {
      return plan.scale().call(() -> OperatorRun.run(plan));
    }
    if (plan.has(Fault.Postgres.class)) {
      return run(plan, Parts.ofCairn().withConsensus(new SimulatedPostgres()));
    }
    Simulation simulation = new Simulation(plan, Parts.ofCairn());
    simulation.cores();
    return plan.scale().call(simulation::run);
  }

  /**
   * Runs a plan with the given consensus and storage implementations. The outcome lists all
   * violations.
   */
  public static Outcome run(Plan plan, Parts parts) {
    return plan.scale().call(new Simulation(plan, parts)::run);
  }

  /**
   * Runs a plan with archiving enabled. At the end, the simulation restores revisions from the
   * archive.
   */
  public static Outcome runWithArchive(Plan plan) {
    return run(plan.withOption(new Fault.Archive()), Parts.ofCairn());
  }

  private Outcome run() {
    try {
      cluster
          .outside()
          .allowFaults(!Plan.leaveMembersHealthy(plan.faults()) && !plan.checksAvailability());
      faults();
      cluster.outside().allowFaults(false);
      clients.forEach(LoadClient::stop);
      lockers.forEach(LockingClient::stop);
      quitters.forEach(QuittingClient::stop);
      if (Plan.leaveMembersHealthy(plan.faults())) {
        awaitResponses("L7");
        mustComplete = recorder.operationCount();
        cluster.reached().count("runs with healthy members");
      }
      if (repairs.canProceed()) {
        heal();
        converge();
        cluster
            .findArchive()
            .ifPresent(archive ->
                violations.addAll(ArchiveReview.run(cluster, archive, rng.split("restores"))));
      } else {
        cluster.reached().count("halts caused by injected damage");
      }
    } catch (InvariantFailure failure) {
      // A pending member removal can leave a smaller cluster in which half of the members are
      // damaged. Such a cluster cannot make progress, so the halt is not a violation.
      if (failure.isAboutProgress() && !repairs.canProceed()) {
        cluster.reached().count("halts caused by injected damage");
      } else {
        violations.add(new Violation(failure.invariant(), String.valueOf(failure.getMessage())));
      }
    }
    watchers.forEach(WatchingClient::stop);
    History history = history();
    if (violations.isEmpty()) {
      try {
        violations.addAll(
            Review.run(
                history, call -> call > earlyCalls && call <= mustComplete, cluster.reached()));
        List<Hold> holds = lockers.stream().flatMap(locker -> locker.holds().stream()).toList();
        violations.addAll(LockCheck.run(SimulatedCluster.CLUSTER_ID, history.log(), holds));
        if (!plan.stallsMembers()) {
          violations.addAll(
              CancellationCheck.run(
                  history, cluster.invariants()::snapshotRevision, promptWatchers));
        }
      } catch (IllegalArgumentException e) {
        violations.add(new Violation("A", "a response cannot be decoded: " + e.getMessage()));
      }
    }
    for (SimulatedMember member : cluster.members().values()) {
      member.crash(false);
      cluster.reached().add("power cuts during a sync", member.disk().cutSyncs());
      cluster.reached().add("writes torn", member.disk().tornWrites());
    }
    Map<String, Long> reached = new TreeMap<>(cluster.reached().counts());
    cluster
        .network()
        .counters()
        .byName()
        .forEach((name, count) -> {
          if (count > 0) {
            reached.merge(name, count, Long::sum);
          }
        });
    recorder.outcomes().forEach((name, count) -> reached.merge("call " + name, count, Long::sum));
    return new Outcome(
        plan,
        queue.hash(),
        queue.count(),
        queue.elapsedSinceStart(),
        violations,
        reached,
        queue.trace(),
        history);
  }

  /**
   * Simulates the Raft cores on their own, with the same seed. This reaches rare protocol states
   * much sooner than simulating whole members.
   */
  private void cores() {
    try {
      RandomCluster.playSome(plan.seed())
          .forEach((situation, times) -> cluster.reached().add("cores: " + situation, times));
    } catch (InvariantViolation violation) {
      violations.add(new Violation("cores", String.valueOf(violation.getMessage())));
    }
  }

  private History history() {
    try {
      return new History(
          cluster.invariants().log(),
          recorder.operations(),
          recorder.watchings(),
          recorder.conversations(),
          recorder.promises());
    } catch (IllegalArgumentException e) {
      violations.add(
          new Violation("I15", "an entry of the log cannot be decoded: " + e.getMessage()));
      return new History(List.of(), recorder.operations(), List.of(), List.of(), List.of());
    }
  }

  // Phase (a): inject faults.
  private void faults() {
    if (plan.checksAvailability()) {
      // A leader that holds a revocation back for seconds would be a second sick member.
      cluster.disableProbe("lease.revoke-late");
    }
    if (plan.has(Fault.Archive.class)) {
      cluster.enableArchive();
    }
    if (plan.has(Fault.AutoRejoin.class)) {
      cluster.rejoins().enable();
    }
    if (plan.has(Fault.Spoil.class)) {
      cluster.enableScrubs();
    }
    cluster.start();
    for (int i = 1; i <= plan.clients(); i++) {
      LoadClient client =
          new LoadClient(
              cluster,
              recorder,
              plan.mix(),
              rng.split("client " + i),
              i,
              plan.users() ? Credentials.ofUser(i) : Credentials.ofRoot());
      clients.add(client);
      client.start();
    }
    for (int i = 1; i <= plan.watchers(); i++) {
      Rng dice = rng.split("watcher " + i);
      WatchingClient.Habits habits = habits(dice.split("habits"));
      if (habits.pace() == WatchingClient.Pace.PROMPT) {
        promptWatchers.add(FIRST_WATCHER + i);
      }
      WatchingClient watcher =
          new WatchingClient(
              cluster,
              recorder,
              dice,
              FIRST_WATCHER + i,
              habits,
              plan.users() ? Credentials.ofUser(1 + i % plan.clients()) : Credentials.ofRoot());
      watchers.add(watcher);
      watcher.start();
    }
    for (int i = 1; i <= LOCKERS && plan.mix().kinds().contains(Mix.Kind.LEASE); i++) {
      lockers.add(new LockingClient(cluster, rng.split("locker " + i), plan.mix(), i));
      lockers.getLast().start();
    }
    if (!lockers.isEmpty()) {
      quitters.add(new QuittingClient(cluster, rng.split("quitter"), plan.mix()));
      quitters.getLast().start();
    }
    Administrator administrator =
        new Administrator(cluster, rng.split("administrator"), plan.clients(), plan.millis());
    if (plan.users()) {
      administrator.start();
    }
    nemesis.schedule(plan.faults());
    leaseQueries.schedule(cluster, rng.split("lease queries"), plan.millis() * MILLI);
    if (!plan.has(Fault.Spoil.class)) {
      Bystanders.schedule(cluster, rng.split("bystanders"), plan.millis() * MILLI);
    }
    long end = queue.now() + plan.millis() * MILLI;
    while (queue.now() < end
        && cluster.members().values().stream().anyMatch(SimulatedMember::isNew)) {
      cluster.run(Math.min(MILLI, end - queue.now()));
      earlyCalls = recorder.operationCount();
    }
    cluster.run(end - queue.now());
    nemesis.end();
    administrator.stop();
  }

  private WatchingClient.Habits habits(Rng dice) {
    WatchingClient.Pace pace =
        dice.below(100) < plan.idlePercent()
            ? WatchingClient.Pace.IDLE
            : List.of(
                    WatchingClient.Pace.PROMPT,
                    WatchingClient.Pace.PROMPT,
                    WatchingClient.Pace.SLOW,
                    WatchingClient.Pace.STOPPING)
                .get(dice.below(4));
    return new WatchingClient.Habits(pace, plan.watchers() > MANY_WATCHERS, plan.millis());
  }

  // Phases (b) and (c): repair a majority, which must serve requests again.
  private void heal() {
    cluster.network().usual(SimulatedNetwork.Wire.GOOD);
    repairs.repairMajority();
    int broken = cluster.members().size() - repairs.core().size();
    await("L1", "no leader; " + broken + " still faulty", 40, () -> cluster.leader() != null);
    LoadClient probe =
        new LoadClient(
            cluster,
            recorder,
            new Mix(EnumSet.noneOf(Mix.Kind.class), 3, 1000, Mix.LEASE_SECONDS),
            rng.split("probe"),
            PROBE_CLIENT,
            Credentials.ofProcess());
    probe.stop();
    probeUntilOk(
        repairs::core,
        probe,
        "L2",
        60,
        i -> new Call.Put(PutRequest.of(Bytes.utf8("probe"), Bytes.utf8("p" + i))));
    for (SimulatedMember member : List.copyOf(repairs.core())) {
      // A removal that was requested during the faults may take effect at any time.
      probeUntilOk(
          () -> repairs.newestConfiguration().isVoter(member.id()) ? List.of(member) : List.of(),
          probe,
          "L3",
          80,
          _ -> new Call.Range(RangeRequest.of(KeyRange.single(Bytes.utf8("probe")))));
    }
    awaitResponses("L4");
  }

  private void awaitResponses(String bound) {
    await(
        bound,
        "a call never completes",
        400,
        () -> clients.stream().noneMatch(LoadClient::isWaiting));
  }

  private interface ProbeCall {
    Call number(int i);
  }

  /** Retries a call on each member in turn, until the call succeeds or no member is left. */
  private void probeUntilOk(
      Supplier<List<SimulatedMember>> at,
      LoadClient probe,
      String bound,
      int elections,
      ProbeCall call) {
    // Allow extra time for request timeouts. If a call's messages are lost, the call fails only
    // when it times out.
    long time = elections * electionNanos() + 2L * plan.knobs().requestMillis() * MILLI;
    long until = repairs.effectiveNanos() + time;
    for (int i = 0; queue.now() < until; i++) {
      if (at.get().isEmpty()) {
        return;
      }
      if (repairs.repairMoreIfNeeded()) {
        until = repairs.effectiveNanos() + time;
      }
      SimulatedMember member = at.get().get(i % at.get().size());
      if (member.isUp()) {
        nemesis.disarm(member);
        int before = recorder.operationCount();
        probe.call(member, call.number(before));
        while (probe.isWaiting() && queue.now() < until) {
          cluster.run(5 * MILLI);
        }
        if (recorder.operation(before + 1L).isOk()) {
          return;
        }
      }
      cluster.run(20 * MILLI);
    }
    throw new InvariantFailure(
        bound,
        "no response within %d election timeouts at %s; last %s; %s"
            .formatted(
                elections,
                at.get(),
                recorder.operation(recorder.operationCount()).outcome(),
                cluster));
  }

  private long electionNanos() {
    return plan.knobs().electionMillis() * MILLI;
  }

  private void await(String bound, String what, int elections, BooleanSupplier condition) {
    long until = repairs.effectiveNanos() + elections * electionNanos();
    while (!condition.getAsBoolean()) {
      if (repairs.repairMoreIfNeeded()) {
        until = repairs.effectiveNanos() + elections * electionNanos();
      }
      if (queue.now() >= until) {
        throw new InvariantFailure(
            bound, what + " within " + elections + " election timeouts; " + cluster);
      }
      cluster.run(10 * MILLI);
    }
  }

  // Phase (d): repair all members, which must then reach the same state.
  private void converge() {
    cluster.outside().heal();
    cluster.network().heal();
    List<SimulatedMember> repaired = new ArrayList<>();
    if (cluster.rejoins().isEnabled()) {
      await(
          "L9",
          "members that have lost their logs do not return as voters",
          400,
          () -> {
            var _ = repairs.repairAllMembers(repaired);
            return cluster.rejoins().haveAllReturned();
          });
    }
    await("L4", "members do not agree", 400, () -> agree(repairs.repairAllMembers(repaired)));
    for (QuittingClient quitter : quitters) {
      await(
          "K2",
          "a failed call for a lock leaves its key",
          400,
          () -> {
            List<SimulatedMember> members = repairs.repairAllMembers(repaired);
            return agree(members) && quitter.findLeftKeys(members).isEmpty();
          });
    }
    if (plan.mix().leaseSeconds() <= Mix.LEASE_SECONDS) {
      await(
          "L8",
          "leases that are not renewed do not expire",
          400,
          () -> haveNoLeases(repairs.repairAllMembers(repaired)));
    }
    await(
        "L5",
        "a member with a wiped or older directory is not refused",
        400,
        repairs::areOutdatedRefused);
    List<SimulatedMember> all = repairs.repairAllMembers(repaired);
    compareHashes(all);
    long revision = all.getFirst().kernel().published().state().revision();
    OrderedCheck.Found replayed =
        OrderedCheck.run(SimulatedCluster.CLUSTER_ID, cluster.invariants().log(), List.of());
    if (replayed.model().revision() != revision) {
      throw new InvariantFailure(
          "I8", "the store is at " + revision + ", the model at " + replayed.model().revision());
    }
    leaseQueries.check(replayed.model(), plan.knobs().electionMillis(), cluster.reached());
    WatchingClient.Events events =
        (range, flags, from, to) -> WatchCheck.anyEvent(replayed.model(), range, flags, from, to);
    watchers.forEach(WatchingClient::settle);
    for (WatchingClient watcher : watchers) {
      await(
          "L4",
          watcher + " does not reach revision " + revision,
          1000,
          () -> watcher.hasReached(events, revision));
    }
    for (WatchingClient watcher : watchers) {
      await(
          "L6",
          watcher + " gets no progress notification for revision " + revision,
          400,
          () -> watcher.hasNotice(revision));
    }
  }

  private boolean haveNoLeases(List<SimulatedMember> members) {
    if (!agree(members)) {
      return false;
    }
    quitters.forEach(quitter -> quitter.revokeLeases(members.getFirst()));
    return members.getFirst().kernel().leases().listLeases().isEmpty();
  }

  private boolean agree(List<SimulatedMember> members) {
    long last = cluster.invariants().lastIndex();
    for (SimulatedMember member : members) {
      if (!member.isUp() || member.lastApplied() != last || member.awaitsRebuild()) {
        return false;
      }
    }
    SimulatedMember leader = cluster.leader();
    return leader != null && leader.status().committedIndex() == last;
  }

  private void compareHashes(List<SimulatedMember> members) {
    Map<Long, MaintenanceService.KvHash> hashes = new TreeMap<>();
    // Learners refuse the HashKV request, so record which members refused.
    List<Long> refused = new ArrayList<>();
    long revision = members.getFirst().kernel().published().state().revision();
    for (SimulatedMember member : members) {
      member.call(
          0,
          () ->
              member
                  .kernel()
                  .maintenance()
                  .hashKv(Caller.LOCAL, revision)
                  .whenComplete((hash, refusal) -> {
                    if (hash != null) {
                      hashes.put(member.id(), hash);
                    } else {
                      refused.add(member.id());
                    }
                  }));
    }
    await(
        "I7",
        "a hash request gets no response",
        100,
        () -> hashes.size() + refused.size() == members.size());
    MaintenanceService.@Nullable KvHash first = null;
    for (Map.Entry<Long, MaintenanceService.KvHash> entry : hashes.entrySet()) {
      MaintenanceService.KvHash hash = entry.getValue();
      if (first == null) {
        first = hash;
      } else if (first.compactRevision() == hash.compactRevision() && first.hash() != hash.hash()) {
        throw new InvariantFailure("I7", "hashes at revision " + revision + " differ: " + hashes);
      }
    }
  }
}
