// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.Kernel;
import io.cairn.member.StartResult;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.parts.CoreInside;
import io.cairn.simulator.parts.KnownLog;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualDisk;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A simulated member. Its disk and engine outlive its processes. Between {@link #start} and {@link
 * #crash}, the member runs the production code.
 */
@OnLane("simulation")
public final class SimulatedMember {
  /**
   * When a snapshot begins to arrive, the simulator may trigger a compaction after a random delay.
   * This is the maximum delay.
   */
  private static final int COMPACTED_WITHIN_NANOS = 3_000_000;

  /**
   * A witness is a peer that can detect a rollback of this member's directory. When this member is
   * refused, the simulator may crash its witnesses after this delay.
   */
  private static final int WITNESS_DIES_AFTER_NANOS = 2_000_000;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final long id;
  private final String name;
  private final Rng rng;
  private final SimulatedDirectory directory;
  private final ImpendingPowerCut powerCut;
  private final SimulatedRejoin rejoin;
  private final LogInvariants.Watched log;
  private final StatusObserver statusObserver;
  private final SimulatedRebuild rebuild;

  /** The location of the consensus log, if the engine reports it. */
  private List<KnownLog> knownLog = List.of();

  private long boots;
  private boolean isNew = true;
  private boolean hasOpenedSharedLog;
  private MemberLife.Machine machine = MemberLife.Machine.HEALTHY;

  // The member's current process.
  private @Nullable ObservedProcess process;
  private @Nullable MemberLife life;
  private @Nullable Kernel kernel;
  private @Nullable Consensus consensus;
  private long lastApplied;
  private long callingOperation;
  private boolean removed;
  private boolean mayFail;
  private boolean refused;
  private long failuresAtStart;

  /** Whether the process met a disk error before its repair. If it exits, it is started again. */
  private boolean mayExitLate;

  SimulatedMember(SimulatedCluster cluster, long id, SimulatedDirectory directory, Rng rng) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.id = id;
    this.name = "m" + id;
    this.rng = rng;
    this.directory = directory;
    this.powerCut = new ImpendingPowerCut(queue, name, disk());
    this.rejoin = new SimulatedRejoin(cluster, this, rng.split("rejoin"));
    this.log = cluster.logs().watch(this);
    this.rebuild = new SimulatedRebuild(cluster, this, directory, rng.split("rebuild"));
    this.statusObserver = new StatusObserver(cluster, this);
    disk().syncsAreInvisibleWhile(() -> life != null && life.isInvisible());
  }

  /** The member ID. */
  public long id() {
    return id;
  }

  /** The member's disk. */
  public VirtualDisk disk() {
    return directory.disk();
  }

  /** Whether the member's process is running, and has opened its store. */
  public boolean isUp() {
    MemberLife running = life;
    return running != null && running.isAlive() && kernel != null;
  }

  /** Whether the member has a process, which may still be joining or rebuilding its engine. */
  public boolean isRunning() {
    return life != null && life.isAlive();
  }

  /** Whether the member has never opened its store. */
  public boolean isNew() {
    return isNew;
  }

  /** Whether the member was added to the cluster, and has yet to learn its id from a peer. */
  public boolean needsPeerToJoin() {
    return isNew && !cluster.founders().contains(id);
  }

  String url() {
    return cluster.urlOf(id);
  }

  SimulatedDirectory directory() {
    return directory;
  }

  SimulatedRejoin rejoin() {
    return rejoin;
  }

  /** Whether the member has been removed from the cluster and has stopped. */
  public boolean isRemoved() {
    return removed;
  }

  /** The checker of the member's log. */
  LogInvariants.Watched log() {
    return log;
  }

  /** The checker of the member's status. */
  StatusObserver statusObserver() {
    return statusObserver;
  }

  /** The member's process, which must be running. */
  public MemberLife life() {
    MemberLife running = life;
    if (running == null) {
      throw new IllegalStateException(name + " is down");
    }
    return running;
  }

  /** The member's store, which must be open. */
  public Kernel kernel() {
    Kernel open = kernel;
    if (open == null) {
      throw new IllegalStateException(name + " is down");
    }
    return open;
  }

  /** The status of the member's consensus engine. */
  public ConsensusStatus status() {
    Consensus running = consensus;
    if (running == null) {
      throw new IllegalStateException(name + " is down");
    }
    return running.status();
  }

  /** Whether the running consensus engine needs a majority of the members. */
  public boolean needsMajority() {
    return !(Objects.requireNonNull(consensus) instanceof SharedLogConsensus);
  }

  /**
   * The voters in the member's last known configuration. The list is empty unless the member runs
   * Cairn's Raft.
   */
  public List<Long> knownVoters() {
    return log.voters();
  }

  /** Transfers leadership. */
  public void transfer(long to) {
    Consensus running = consensus;
    if (running != null && isUp()) {
      life().enter(() -> running.transferLeadership(to).whenComplete((_, _) -> {}));
    }
  }

  /** Sets the properties of the member's machine, for this process and later ones. */
  public void machine(MemberLife.Machine next) {
    machine = next;
    if (isRunning()) {
      life().change(next);
    }
  }

  /**
   * Flips a bit in a durable part of the log. A part is known to be durable if later records follow
   * it. The member must be down.
   *
   * @return whether there was such a part
   */
  public boolean rot(int perMille) {
    clearAway();
    boolean found =
        !knownLog.isEmpty() && directory.rot(knownLog.getFirst().logDirectory(), perMille);
    mayFail |= found;
    return found;
  }

  /**
   * Empties the directory, so that the next process starts as a new member. The member must be
   * down.
   */
  public void wipe() {
    clearAway();
    mayFail = true;
    directory.wipe();
    log.forgets();
  }

  /** Copies the directory as a backup tool would, even while the process is running. */
  public void copyDirectory() {
    if (!isUp()) {
      clearAway();
    }
    directory.copyAway();
    rebuild.copied();
  }

  /**
   * Replaces the directory with its earlier copy. The member must be down, and there must be a
   * witness. A witness is a peer that can detect the rollback: it has durably recorded a restart of
   * this member that is newer than the copy. After the rollback, the simulator starts this member
   * only when a witness is reachable. This restriction lasts until the member has recorded a
   * refusal.
   *
   * @return whether there is a witness
   */
  public boolean rollBack() {
    if (directory.bootOfCopy() == 0 || cluster.witnesses(this, directory.bootOfCopy()).isEmpty()) {
      return false;
    }
    clearAway();
    mayFail = true;
    if (!isRolledBack()) {
      log.forgets(); // Other members still rely on the acknowledgements from before the first loss.
    }
    directory.rollBack();
    rebuild.rolledBack();
    return true;
  }

  /** Whether the member runs on an older copy, and has not recorded a refusal yet. */
  boolean awaitsRefusal() {
    return isRunning() && directory.needsWitness();
  }

  private boolean lacksWitness() {
    return directory.needsWitness()
        && cluster.witnesses(this, directory.bootOfCopy()).stream().noneMatch(this::canReach);
  }

  private boolean canReach(SimulatedMember other) {
    return other.isUp()
        && !other.life().isPaused()
        && cluster.network().wireOf(id, other.id).open()
        && cluster.network().wireOf(other.id, id).open();
  }

  /** Whether the directory has been emptied. */
  public boolean isWiped() {
    return directory.isWiped();
  }

  /** Whether the member has exited because its peers rejected its data directory. */
  public boolean isRefused() {
    return refused;
  }

  /** Whether the directory has been emptied or replaced with an older copy. */
  public boolean hasForgotten() {
    return directory.isWiped() || directory.isRolledBack();
  }

  /** Whether the directory has been replaced with an older copy. */
  public boolean isRolledBack() {
    return directory.isRolledBack();
  }

  /** Whether durable bytes have been corrupted. */
  public boolean isDamaged() {
    return directory.isDamaged();
  }

  /**
   * Damages the engine: flips a bit in a record if the member is up, or deletes the engine if the
   * member is down.
   *
   * @return false if there was nothing to damage, or if the member would be unable to rebuild its
   *     engine
   */
  public boolean spoil(int perMille) {
    if (!isUp()) {
      clearAway();
    }
    return rebuild.spoil(perMille);
  }

  /** Whether the engine was damaged, and may still need a rebuild. */
  public boolean isSpoiled() {
    return rebuild.isSpoiled();
  }

  /** Whether the running member's engine is damaged. */
  public boolean awaitsRebuild() {
    return rebuild.isDue();
  }

  SimulatedRebuild rebuild() {
    return rebuild;
  }

  /** Allows the member to exit because of a disk error from now on. */
  public void mayFail() {
    mayFail = true;
  }

  /** Starts a process on the data that the previous process left. */
  public void start() {
    start(Optional.empty());
  }

  private void start(Optional<StartResult.Restart> previous) {
    boolean rejoins = previous.filter(StartResult.Restart::rejoins).isPresent();
    if (isRunning() || cluster.rejoins().isReplaced(this) || (lacksWitness() && !rejoins)) {
      return;
    }
    clearAway();
    boots++;
    statusObserver.begins();
    lastApplied = 0;
    failuresAtStart = disk().failures();
    mayExitLate = false;
    ObservedProcess started =
        new ObservedProcess(cluster, this, machine, rng.split("life " + boots));
    process = started;
    life = started.life;
    if (hasOpenedSharedLog) {
      started.network.filterDescriptions(rejoin::hideAttributes);
    }
    cluster.reached().count(boots == 1 ? "first starts" : "restarts");
    started.server.start(started.life, disk(), started.network, started, previous);
  }

  /** Takes over the process and the machine of a member that has obtained this member's id. */
  void succeed(SimulatedMember former) {
    process = former.process;
    life = former.life;
    machine = former.machine;
    mayFail = former.mayFail;
    failuresAtStart = former.failuresAtStart;
    former.powerCut.callOff();
    boots = 1;
    former.process = null;
    former.life = null;
  }

  Consensus observe(Consensus engine) {
    if (engine instanceof CoreInside core) {
      core.observe(log);
    }
    knownLog = engine instanceof KnownLog known ? List.of(known) : List.of();
    hasOpenedSharedLog = engine instanceof SharedLogConsensus;
    rebuild.begins(engine);
    consensus = ObservedConsensus.of(engine, this, cluster);
    return consensus;
  }

  void opened(Kernel opened) {
    kernel = opened;
    isNew = false;
    lastApplied = opened.published().state().appliedIndex();
    cluster.invariants().recovered(this, opened.published().state());
  }

  void reached(StartResult result) {
    switch (result) {
      case StartResult.Serving _, StartResult.Stopped _ -> {}
      case StartResult.Removed _ -> departed();
      case StartResult.Refused refusal when isRemovedFounder(refusal) -> departed();
      case StartResult.Refused refusal -> {
        ExitReason reason = new ExitReason(refusal.message(), refusal.cause());
        if (cluster.rejoins().isEnabled() && reason.isRefusedByOthers()) {
          throw new InvariantFailure("L9", name + " exits instead of rejoining: " + reason.what());
        }
        life().kill();
        ended(reason);
      }
      case StartResult.Restart restart -> {
        if (!(restart.rejoins() ? isDamaged() : rebuild.explains(restart))) {
          throw new InvariantFailure(
              "stop", name + " restarts without a cause: " + restart.reason());
        }
        if (restart.rejoins()) {
          rejoin.foundLoss();
          noteRefusal(restart.reason());
        }
        restartAfter(0, Optional.of(restart));
      }
    }
  }

  /** Whether the member was removed before its first start had ended. */
  private boolean isRemovedFounder(StartResult.Refused refusal) {
    return isNew
        && refusal.message().contains("has been permanently removed")
        && !cluster.invariants().configuration().isVoter(id);
  }

  /** Ends the process, and starts the next one unless a fault or a repair comes first. */
  void restartAfter(long nanos, Optional<StartResult.Restart> previous) {
    MemberLife ended = life();
    ended.kill();
    queue.after(
        nanos,
        name + " restarts",
        () -> {
          if (life == ended) {
            start(previous);
          }
        });
  }

  /** Cleans up after a process that died during a disk operation, if that has not been done yet. */
  private void clearAway() {
    crash(powerCut.takeHappened());
  }

  /**
   * Kills the process. The engine loses some of its newest commits.
   *
   * @param power whether the power fails too
   */
  public void crash(boolean power) {
    ObservedProcess running = process;
    if (running == null) {
      return;
    }
    running.life.kill();
    log.ended();
    cluster.reached().count(power ? "power cuts" : "kills");
    cluster.reached().add("engines that lost commits", directory.processDied(power, rng));
    kernel = null;
    consensus = null;
    life = null;
    process = null;
    running.server.close();
    cluster.network().died(running.network, !power);
  }

  /** Cuts the power in the middle of one of the next few disk operations. */
  public void crashWithin(int operations) {
    MemberLife running = life;
    if (running == null) {
      return;
    }
    powerCut.within(
        operations,
        () -> {
          running.kill();
          log.ended();
          cluster.reached().count("power cuts within a write or sync");
        },
        () -> {
          if (life == running) {
            crash(true);
          }
        },
        () -> {
          if (life == running && running.isAlive()) {
            crash(true);
          }
        });
  }

  /** Stops all faults injected into the member, and starts the member unless it was removed. */
  public void repair() {
    disk().health(VirtualDisk.Health.GOOD);
    disk().room(-1);
    powerCut.callOff();
    rebuild.endFaults();
    machine(MemberLife.Machine.HEALTHY);
    mayExitLate = disk().failures() > failuresAtStart;
    if (isUp() && life().isPaused()) {
      crash(false);
    }
    if (!removed) {
      start();
    }
  }

  /** Restarts a removed member, which the others must then refuse. */
  public void bringBack() {
    removed = false;
    cluster.reached().count("removed members started again");
    repair();
  }

  void ran() {
    if (isRolledBack()
        && process != null
        && knownVoters().stream().anyMatch(process.network::hasIgnoredRefusalBy)) {
      cluster.found(new InvariantFailure("L5", name + " takes part after a witness refused it"));
    }
    try {
      if (isUp() && consensus != null) {
        statusObserver.look(consensus);
      }
    } catch (InvariantFailure failure) {
      cluster.found(failure);
    }
  }

  /** Checks that an injected fault justifies the exit of the process. */
  void ended(ExitReason reason) {
    if (reason.cause() instanceof InvariantFailure failure) {
      cluster.found(failure);
      return;
    }
    if (rebuild.handles(Objects.requireNonNull(process).server, reason) || rejoin.retries(reason)) {
      return;
    }
    refused = hasForgotten() && reason.hasDetectedLoss();
    boolean disksFault =
        reason.isDiskFailure() && (disk().failures() > failuresAtStart || isDamaged());
    if (!refused && (!disksFault || !mayFail)) {
      cluster.found(
          new InvariantFailure("stop", name + " exited: " + reason.what(), reason.cause()));
      return;
    }
    cluster
        .reached()
        .count(
            refused
                ? directory.isWiped()
                    ? "wiped members that were refused"
                    : "older copies that were refused"
                : "members that stopped because of their disk");
    noteRefusal(reason.what());
    rejoin.exited(reason);
    // The exiting process's code is still on the call stack, so clean up in a separate event.
    MemberLife ended = life;
    queue.after(
        0,
        name + " is cleaned up",
        () -> {
          if (life == ended) {
            crash(false);
            if (mayExitLate && !removed) {
              start();
            }
          }
        });
  }

  private void noteRefusal(String message) {
    if (message.contains(ExitReason.KNOWN_OTHERWISE) && disk().failures() == failuresAtStart) {
      if (directory.needsWitness() && rng.below(2) == 0) {
        queue.after(WITNESS_DIES_AFTER_NANOS, name + " loses a witness", this::loseWitnesses);
      }
      directory.remembersRefusal(); // The member has recorded that it is refused.
    }
  }

  /**
   * Crashes this member's witnesses, the peers that can detect the rollback of its directory. This
   * tests whether the member has durably recorded their refusal.
   */
  private void loseWitnesses() {
    for (SimulatedMember witness : cluster.witnesses(this, directory.bootOfCopy())) {
      if (witness.isUp() && !cluster.rejoins().areFaultsOver()) {
        cluster.reached().count("crashes of members that had detected an older copy");
        witness.crash(false);
      }
    }
  }

  void logged(String message, EventLog.Field... fields) {
    cluster.reached().count("log: " + message);
    cluster.firedRules().logged(message, fields);
    rejoin.logged(message, fields);
    rebuild().logged(message);
    if (message.startsWith("members have different data")) {
      cluster.found(
          new InvariantFailure(
              "I7", name + " reports that members have different data: " + List.of(fields)));
    }
    if (message.equals("now serving peer traffic") && isRolledBack() && !directory.needsWitness()) {
      cluster.found(new InvariantFailure("L5", name + " has forgotten that it was refused"));
    }
    if (message.startsWith("the first start of this member failed")) {
      isNew = true;
    }
    if (message.equals("opened the log") && !isDamaged()) {
      statusObserver.recovered(fields);
    }
  }

  /** Stops the member's process after the member has learned of its removal from the cluster. */
  void departed() {
    MemberLife of = life;
    removed = true;
    queue.after(
        1_000_000,
        name + " departs",
        () -> {
          if (life == of) {
            cluster.reached().count("removed members that stopped");
            crash(false);
          }
        });
  }

  /**
   * Runs {@code call} in the member's process, as if it came from a client connection. {@code
   * operation} is the call's number in the recorded history, or 0 if the call is not recorded.
   */
  public void call(long operation, Runnable call) {
    life()
        .enter(() -> {
          long before = callingOperation;
          callingOperation = operation;
          try {
            call.run();
          } finally {
            callingOperation = before;
          }
        });
  }

  long callingOperation() {
    return callingOperation;
  }

  /** The last entry that was passed to the state machine. */
  public long lastApplied() {
    return lastApplied;
  }

  void appliedThrough(long index) {
    lastApplied = index;
  }

  /** Called when a snapshot begins to arrive; may schedule a compaction. */
  void receives() {
    if (rng.below(2) == 0) {
      queue.after(rng.below(COMPACTED_WITHIN_NANOS), "operator compacts", cluster::compact);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
