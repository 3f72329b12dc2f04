// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Whole members, including their disks, in one virtual world. */
final class RaftCluster {
  static final int HEARTBEAT_MILLIS = 100;
  static final int ELECTION_MILLIS = 1000;
  static final int REQUEST_MILLIS = 7000;

  final VirtualTime world;
  final VirtualNetwork network;
  final ClusterChecker checker = new ClusterChecker();
  final TreeMap<Long, Member> members = new TreeMap<>();
  final Set<Command> ofTheDead = new HashSet<>();

  /** How fast new members send snapshots, 0 for no limit. */
  long stateBytesPerSecondMax;

  private final int segmentBytes;
  private final LogCompactor.Kept kept;
  private int proposals;

  /** Starts members 1 to {@code size} of a new cluster. */
  RaftCluster(long seed, int size) {
    this(seed, size, 16384, LogCompactor.Kept.STANDARD);
  }

  /** Starts a new cluster with short logs, so that snapshots are needed often. */
  static RaftCluster withShortLogs(long seed, int size) {
    return new RaftCluster(
        seed, size, 8192, new LogCompactor.Kept(10, 64 << 10, 64 << 10, 1 << 10));
  }

  private RaftCluster(long seed, int size, int segmentBytes, LogCompactor.Kept kept) {
    this.world = new VirtualTime(seed);
    this.network = new VirtualNetwork(world);
    this.segmentBytes = segmentBytes;
    this.kept = kept;
    List<ConfigurationChange> founders =
        LongStream.rangeClosed(1, size)
            .mapToObj(
                id -> new ConfigurationChange(ConfigurationChange.Kind.ADD_VOTER, id, Bytes.EMPTY))
            .toList();
    for (long id = 1; id <= size; id++) {
      members.put(id, new Member(id, founders));
    }
    members.values().forEach(Member::start);
  }

  /** Starts a member that the cluster does not know yet. */
  Member join(long id) {
    Member member = new Member(id, List.of());
    members.put(id, member);
    member.start();
    return member;
  }

  Member member(long id) {
    Member member = members.get(id);
    if (member == null) {
      throw new AssertionError("no member " + id);
    }
    return member;
  }

  /** Waits for a leader that most other members follow. */
  Member leader() {
    if (!world.runUntil(() -> findLeader() != null, 20L * ELECTION_MILLIS)) {
      throw new AssertionError("no leader");
    }
    Member leader = findLeader();
    if (leader == null) {
      throw new AssertionError("no leader");
    }
    return leader;
  }

  @Nullable Member findLeader() {
    Member best = null;
    for (Member member : members.values()) {
      if (member.isRunning()
          && member.consensus().status().leadership().self()
          && (best == null || member.term() > best.term())) {
        best = member;
      }
    }
    if (best == null) {
      return null;
    }
    long id = best.id;
    long followers =
        members.values().stream()
            .filter(m -> m.isRunning() && m.consensus().status().leadership().leader() == id)
            .count();
    return followers * 2 > best.consensus().status().configuration().voters().size() ? best : null;
  }

  Member follower() {
    long leader = leader().id;
    return members.values().stream()
        .filter(member -> member.isRunning() && member.id != leader)
        .findFirst()
        .orElseThrow();
  }

  /** Makes the leader commit {@code count} proposals and then compact its log. */
  void writeAndForget(int count) {
    for (int done = 0; done < count; done += 100) {
      Member leader = leader();
      for (int i = 0; i < 100; i++) {
        leader.propose();
      }
      world.passMillis(200);
      members.values().stream().filter(Member::isRunning).forEach(m -> m.machine().barrier());
    }
    world.passMillis(500);
  }

  /** Whether all running members have applied the same entries. */
  boolean converged() {
    List<Member> running = members.values().stream().filter(Member::isRunning).toList();
    return running.stream().map(member -> member.machine().point()).distinct().count() == 1;
  }

  /** A member. This object persists across the member's restarts. */
  final class Member {
    long logDelayMillis;
    final long id;
    private final List<ConfigurationChange> founders;
    VirtualDisk disk = new VirtualDisk();
    ClusterMachine.Storage storage = new ClusterMachine.Storage();
    final List<String> logged = new CopyOnWriteArrayList<>();
    final EventLog log = new VirtualLog(event -> logged.add(event.level() + " " + event.message()));
    long incarnation;
    long boot;

    /** Whether the process is allowed to exit by itself, and the message with which it exited. */
    boolean mayEnd;

    @Nullable String lastWords;

    /** The changes with which the next start takes over. */
    List<ConfigurationChange> forced = List.of();

    /** Whether the next start skips most of the first election timeout. */
    boolean advancesElectionTicks;

    private VirtualTime.@Nullable Life life;
    private VirtualNetwork.@Nullable Endpoint endpoint;
    private @Nullable RaftConsensus consensus;
    private @Nullable ClusterMachine machine;
    private final List<Command> open = new ArrayList<>();

    /** The core of the current or most recent run. It is set at the core's first step. */
    private @Nullable RaftCore core;

    private Member(long id, List<ConfigurationChange> founders) {
      this.id = id;
      this.founders = founders;
      this.incarnation = 100 + id;
    }

    void start() {
      boot++;
      VirtualTime.Life now = world.newLife();
      life = now;
      VirtualNetwork.Endpoint here = network.endpoint(id, incarnation, boot);
      endpoint = here;
      ConsensusOptions options =
          new ConsensusOptions(
              7,
              id,
              incarnation,
              boot,
              founders,
              HEARTBEAT_MILLIS,
              ELECTION_MILLIS,
              true,
              REQUEST_MILLIS,
              1 << 20,
              1000,
              stateBytesPerSecondMax,
              false,
              advancesElectionTicks);
      RaftConsensus made =
          new RaftConsensus(
              options,
              RaftSizes.STANDARD.with(new WalOptions("member/wal", segmentBytes, 2), kept),
              disk,
              withSlowLog(now),
              world,
              world.newRng(),
              log,
              (what, cause) -> {
                if (!mayEnd) {
                  throw new AssertionError("member " + id + ": " + what, cause);
                }
                lastWords = what;
                die();
                throw new VirtualTime.MemberEnded();
              },
              here);
      made.observe(new Onlooker(this));
      ClusterMachine state = new ClusterMachine(id, storage, checker, made.truncatedIndex());
      machine = state;
      consensus = made;
      made.force(forced);
      made.whenAbstaining(() -> {});
      made.start(state);
      network.connectAll();
    }

    /** Delays the tasks of the log by {@link #logDelayMillis}. */
    private Scheduler withSlowLog(Scheduler life) {
      return new WrappedLanes(
          life,
          lane ->
              task -> {
                if (logDelayMillis > 0 && lane.name().equals("log")) {
                  life.after(logDelayMillis * 1_000_000, lane, task);
                } else {
                  lane.execute(task);
                }
              });
    }

    /** Refuses another member as removed, as the kernel does. */
    void forget(long member, String cause) {
      Objects.requireNonNull(endpoint).forget(member, cause);
    }

    boolean isRunning() {
      return life != null;
    }

    RaftConsensus consensus() {
      RaftConsensus running = consensus;
      if (running == null) {
        throw new AssertionError("member " + id + " does not run");
      }
      return running;
    }

    ClusterMachine machine() {
      ClusterMachine running = machine;
      if (running == null) {
        throw new AssertionError("member " + id + " does not run");
      }
      return running;
    }

    /** Returns the incarnation to which this member has bound {@code member}, or 0. */
    long bound(long member) {
      Configuration.Member known = Objects.requireNonNull(core).configuration().find(member);
      return known == null ? 0 : known.incarnation();
    }

    long term() {
      return consensus().status().leadership().term();
    }

    Command propose() {
      Command command = checker.proposed(new Command("c" + proposals++));
      open.add(command);
      consensus().propose(command);
      return command;
    }

    Command change(ConfigurationChange.Kind kind, long member) {
      Command command = checker.proposed(new Command(kind + " " + member));
      open.add(command);
      consensus().proposeChange(new ConfigurationChange(kind, member, Bytes.EMPTY), command);
      return command;
    }

    /** A linearizable read, whose value is checked automatically. */
    CompletableFuture<Long> read() {
      long atLeast = checker.acknowledgedIndex();
      return consensus()
          .readIndex()
          .toCompletableFuture()
          .thenApply(index -> {
            if (index < atLeast) {
              throw new AssertionError("C7: a read at " + index + " misses " + atLeast);
            }
            return index;
          });
    }

    /** Returns a read index without waiting, or {@code NO_INDEX} if none is available. */
    long tryRead() {
      long index = consensus().tryReadIndex();
      if (index != Consensus.NO_INDEX && index < checker.acknowledgedIndex()) {
        throw new AssertionError(
            "C7: a read at " + index + " misses " + checker.acknowledgedIndex());
      }
      return index;
    }

    /** Kills the process; the machine keeps running. */
    void kill() {
      die();
      disk.processDied();
    }

    /** Cuts the power. */
    void cutPower() {
      die();
      disk.powerFailed(world.random());
    }

    /** Stops the member gracefully. */
    CompletableFuture<Void> stop() {
      return consensus().beginStop();
    }

    /** Empties the data directory, so that the member next starts as a new incarnation. */
    void wipe() {
      disk = new VirtualDisk();
      storage = new ClusterMachine.Storage();
      incarnation += 1000;
      boot = 0;
    }

    /** Copies the data directory and returns an action that restores the copy. */
    Runnable backup() {
      VirtualDisk diskThen = disk.copy();
      ClusterMachine.State stateThen = storage.durable;
      long bootThen = boot;
      return () -> {
        disk = diskThen;
        storage = new ClusterMachine.Storage();
        storage.durable = stateThen;
        boot = bootThen;
      };
    }

    void die() {
      if (life != null) {
        life.end();
        life = null;
      }
      if (endpoint != null) {
        endpoint.close();
      }
      open.stream().filter(c -> c.appliedAt == 0 && c.dropped == null).forEach(ofTheDead::add);
      open.clear();
      consensus = null;
      machine = null;
    }
  }

  private record Onlooker(Member member) implements CoreObserver {
    @Override
    public void recovered(Recovered recovered) {}

    @Override
    public void stepped(RaftCore core, Effects effects) {
      member.core = core;
    }

    @Override
    public void synced(long token) {}

    @Override
    public void leaves(Effects.Outgoing outgoing) {}

    @Override
    public void remembers(long other, long boot) {}
  }
}
