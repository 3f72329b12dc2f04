// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * A simulated cluster whose members usually have the IDs 1 to n. Each cluster has its own virtual
 * clock, disks and network.
 */
final class Cluster {
  static final int HEARTBEAT_MILLIS = 100;
  static final int ELECTION_MILLIS = 1_000;
  static final int REQUEST_MILLIS = 5_000;
  static final int WAITING_MAX = 200;
  static final int WAITING_BYTES_MAX = 1 << 20;

  /** The timeout for waiting on the cluster. It allows for several failed elections in a row. */
  static final int WAIT_MILLIS_MAX = 60_000;

  private final ConsensusFixture fixture;
  private final boolean sharesLog;
  private final VirtualTime world;
  private final VirtualNetwork network;
  private final Ledger ledger = new Ledger();
  private final List<Member> members = new ArrayList<>();
  private final int waitingBytesMax;
  private final int voters;
  private int commands;

  Cluster(ConsensusFixture fixture, long seed, int size) {
    this(
        fixture, seed, LongStream.rangeClosed(1, size).toArray(), WAITING_BYTES_MAX, Member::start);
  }

  private Cluster(
      ConsensusFixture fixture,
      long seed,
      long[] ids,
      int waitingBytesMax,
      Consumer<Member> begin) {
    this.waitingBytesMax = waitingBytesMax;
    this.voters = ids.length;
    this.world = new VirtualTime(seed);
    this.network = new VirtualNetwork(world);
    this.fixture = fixture.forCluster(new Outside(world, network));
    this.sharesLog = fixture.capabilities().contains(ConsensusFixture.SHARED_LOG);
    List<ConfigurationChange> founders = new ArrayList<>();
    for (long id : ids) {
      founders.add(new ConfigurationChange(ConfigurationChange.Kind.ADD_VOTER, id, Bytes.EMPTY));
    }
    for (long id : ids) {
      members.add(new Member(this, id, founders));
    }
    members.forEach(begin);
  }

  /** Creates one engine without starting it, to show that the fixture works. */
  static void createMember(ConsensusFixture fixture) {
    var _ = new Cluster(fixture, 0, new long[] {1}, WAITING_BYTES_MAX, Member::create);
  }

  /** Starts a cluster as the server does: IDs use all 64 bits, and the largest request fits. */
  static Cluster withRealSizes(ConsensusFixture fixture, int size) {
    long[] ids = LongStream.rangeClosed(1, size).map(i -> i * 0x9e37_79b9_7f4a_7c15L).toArray();
    return new Cluster(fixture, 1, ids, 12 << 20, Member::start);
  }

  int waitingBytesMax() {
    return waitingBytesMax;
  }

  ConsensusFixture fixture() {
    return fixture;
  }

  boolean sharesLog() {
    return sharesLog;
  }

  VirtualTime world() {
    return world;
  }

  VirtualNetwork network() {
    return network;
  }

  Ledger ledger() {
    return ledger;
  }

  List<Member> members() {
    return members;
  }

  /** The founding members. Learners follow them in {@link #members}. */
  List<Member> voters() {
    return List.copyOf(members.subList(0, voters));
  }

  /** Adds a learner with an empty disk, as a server does, and waits until it has caught up. */
  Member addLearner() {
    Member leader = leader();
    Member learner = new Member(this, members.size() + 1L, List.of());
    // An engine may refuse a change before its leader has applied an entry of its own term.
    leader.propose();
    boolean isReady = converges();
    Command change = leader.change(ConfigurationChange.Kind.ADD_LEARNER, learner.id());
    if (!isReady || !converges() || !change.isApplied()) {
      throw new BrokenRule(ConsensusRules.C8, "a learner cannot be added: " + change);
    }
    members.add(learner);
    learner.start();
    if (!converges() || !tells(leader())) {
      throw new BrokenRule(ConsensusRules.C8, "a new learner does not catch up within a minute");
    }
    return learner;
  }

  /** The member of a single-member cluster. */
  Member alone() {
    return members.getFirst();
  }

  /** Returns a payload that no other command has. */
  String newText() {
    return "c" + commands++;
  }

  List<Member> running() {
    return members.stream().filter(Member::isRunning).toList();
  }

  /** Waits for a leader that a majority follows, and returns it. */
  Member leader() {
    if (!world.runUntil(() -> findLeader().isPresent(), WAIT_MILLIS_MAX)) {
      throw new AssertionError("no leader was elected within %d ms".formatted(WAIT_MILLIS_MAX));
    }
    return findLeader().orElseThrow();
  }

  private Optional<Member> findLeader() {
    return running().stream()
        .filter(member -> member.consensus().status().leadership().self())
        .filter(member -> followersOf(member) * 2 > voters)
        .findAny();
  }

  private long followersOf(Member leader) {
    return voters().stream()
        .filter(Member::isRunning)
        .filter(member -> {
          var seen = member.consensus().status().leadership();
          var own = leader.consensus().status().leadership();
          return seen.leader() == leader.id() && seen.term() == own.term();
        })
        .count();
  }

  /**
   * Waits until the state machines of all running members know that {@code leader} is the leader.
   */
  boolean tells(Member leader) {
    return world.runUntil(
        () ->
            running().stream().allMatch(member -> member.machine().known().leader() == leader.id()),
        WAIT_MILLIS_MAX);
  }

  /** Returns a running voter other than the leader. */
  Member follower() {
    Member leader = leader();
    return voters().stream()
        .filter(member -> member.isRunning() && member != leader)
        .findFirst()
        .orElseThrow();
  }

  /** Waits until all running members have applied the same entries; returns whether they have. */
  boolean converges() {
    return world.runUntil(
        () ->
            running().stream().map(member -> member.machine().point()).distinct().count() == 1
                && ledger.allHaveResponses(),
        WAIT_MILLIS_MAX);
  }

  /** Returns the cluster configuration that the member currently uses. */
  static Configuration configurationOf(Member member) {
    return member.consensus().status().configuration();
  }

  /**
   * The simulated environment for a log that all members share. An isolated member cannot reach the
   * log. Faults are injected into the log whenever the network is set to lose messages.
   */
  private record Outside(VirtualTime world, VirtualNetwork network) implements SharedSurroundings {
    @Override
    public void after(long delayNanos, Runnable task) {
      world.after(delayNanos, task);
    }

    @Override
    public Rng newRng() {
      return world.newRng();
    }

    @Override
    public boolean reaches(long member) {
      return !network.isIsolated(member);
    }

    @Override
    public boolean hasFaults() {
      return network.losesMessages();
    }
  }
}
