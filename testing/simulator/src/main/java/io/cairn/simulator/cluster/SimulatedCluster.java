// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.simulator.check.RaftDecisions;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.parts.Knobs;
import io.cairn.simulator.parts.Parts;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Member;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A cluster of complete members that runs on one thread, driven by an {@link EventQueue}. */
@OnLane("simulation")
public final class SimulatedCluster {
  /** The cluster id in response headers. */
  public static final long CLUSTER_ID = 77;

  private final EventQueue queue = new EventQueue();
  private final Rng rng;
  private final Knobs knobs;
  private final Set<String> disabledProbes = new TreeSet<>();
  private final Parts parts;
  private final SimulatedOutside outside;
  private final ConsensusFixture consensus;
  private final CoverageCounters coverageCounters = new CoverageCounters();
  private final SimulatedNetwork network;
  private final ClusterInvariants invariants;
  private final LogInvariants logs;
  private final RaftDecisions raftDecisions =
      new RaftDecisions(wrong -> found(new InvariantFailure(wrong.promise(), wrong.what())));
  private final KernelDecisions kernelDecisions = new KernelDecisions(this);
  private final FiredRules firedRules = new FiredRules(coverageCounters);
  private final ConsentCheck consentCheck = new ConsentCheck(this);
  private final Rejoins rejoins = new Rejoins(this);
  private final RightsHistory rights;
  private final Map<Long, SimulatedMember> members = new TreeMap<>();
  private final List<Long> founders = new ArrayList<>();
  private final Map<Long, String> urls = new TreeMap<>();
  private long scrubNanos;
  private @Nullable InvariantFailure found;
  private @Nullable SimulatedArchive archive;
  private long quotaBytes;

  /** Creates a cluster whose founders have IDs from 1 upwards. None of them is started. */
  public SimulatedCluster(int size, Knobs knobs, Parts parts, Rng rng) {
    this.rng = rng;
    this.knobs = knobs;
    this.parts = parts;
    this.outside = new SimulatedOutside(queue, rng.split("outside"));
    this.consensus = parts.consensus().of(knobs).forCluster(outside);
    this.network = new SimulatedNetwork(queue, rng.split("net"));
    this.invariants = new ClusterInvariants(queue, coverageCounters);
    this.logs = new LogInvariants(queue, raftDecisions, this::stepped);
    this.rights = new RightsHistory(invariants);
    for (long id = 1; id <= size; id++) {
      founders.add(id);
      add(id);
    }
  }

  /**
   * Creates a member that the cluster does not know yet. The member joins once a membership change
   * adds it.
   */
  public SimulatedMember add(long id) {
    return add(
        id, new SimulatedDirectory("m" + id, queue, parts.storageOf(id), rng.split("disk " + id)));
  }

  SimulatedMember add(long id, SimulatedDirectory directory) {
    SimulatedMember member = new SimulatedMember(this, id, directory, rng.split("m" + id));
    members.put(id, member);
    return member;
  }

  void noteUrl(Member member) {
    urls.put(member.id(), member.peerUrls().getFirst());
  }

  String urlOf(long id) {
    return urls.getOrDefault(id, SimulatedNetwork.urlOf(id));
  }

  List<Long> founders() {
    return founders;
  }

  /** Makes the members look for damage in their engines. It must be called before they start. */
  public void enableScrubs() {
    scrubNanos = SimulatedRebuild.SCRUB_NANOS;
  }

  long scrubNanos() {
    return scrubNanos;
  }

  /** The event queue, which holds the simulated clock and the scheduled events. */
  public EventQueue queue() {
    return queue;
  }

  /** The network between the members. */
  public SimulatedNetwork network() {
    return network;
  }

  /** The simulated environment in which the shared log runs, if the cluster uses a shared log. */
  public SimulatedOutside outside() {
    return outside;
  }

  /** The observer of the cluster's invariants. */
  public ClusterInvariants invariants() {
    return invariants;
  }

  /** The checker of the members' Raft logs. */
  LogInvariants logs() {
    return logs;
  }

  /** The checker for the decisions that the Raft cores make. */
  RaftDecisions raftDecisions() {
    return raftDecisions;
  }

  private void stepped(RaftCore core, Effects effects) {
    firedRules.stepped(core.self(), effects);
    consentCheck.stepped(core, effects);
  }

  ConsentCheck consentCheck() {
    return consentCheck;
  }

  FiredRules firedRules() {
    return firedRules;
  }

  /** The checker for the decisions that the kernels make. */
  public KernelDecisions kernelDecisions() {
    return kernelDecisions;
  }

  /** The tracker of members that rejoin under new IDs. */
  public Rejoins rejoins() {
    return rejoins;
  }

  /** The history of users' permissions, derived from the log. */
  public RightsHistory rights() {
    return rights;
  }

  /** The counters that record how often each rare situation occurred. */
  public CoverageCounters reached() {
    return coverageCounters;
  }

  /** The size and timing settings of this cluster's members. */
  public Knobs knobs() {
    return knobs;
  }

  /** Keeps the probe at {@code site} from firing. */
  public void disableProbe(String site) {
    disabledProbes.add(site);
  }

  boolean allowsProbe(String site) {
    return !disabledProbes.contains(site);
  }

  /** Returns the fixture that creates a consensus engine each time a member starts. */
  ConsensusFixture consensus() {
    return consensus;
  }

  /** All members, including former ones, by id. */
  public Map<Long, SimulatedMember> members() {
    return members;
  }

  /**
   * Whether the other members would all notice if {@code member} lost its data directory. The
   * result is false if {@code member} founded the cluster alone: with an empty directory, it would
   * create a new cluster without contacting the others.
   */
  public boolean knowsDirectoryOf(SimulatedMember member) {
    if (founders.equals(List.of(member.id()))) {
      return false;
    }
    Collection<SimulatedMember> others =
        rejoins.isEnabled() ? rejoins.listCurrent() : members.values();
    return others.stream()
        .allMatch(other -> other == member || other.log().knowsDirectoryOf(member.id()));
  }

  /**
   * Returns the peers that have durably recorded a restart count greater than {@code boot} for
   * {@code member}.
   */
  List<SimulatedMember> witnesses(SimulatedMember member, long boot) {
    return members.values().stream()
        .filter(other -> other != member && other.log().bootsOf(member.id()) > boot)
        .toList();
  }

  /** Asks the leader, if there is one, to compact the history up to its current revision. */
  void compact() {
    SimulatedMember leader = leader();
    if (leader != null) {
      leader.call(
          0,
          () -> {
            long revision = leader.kernel().published().state().revision();
            var _ =
                leader
                    .kernel()
                    .kv()
                    .compact(Caller.LOCAL, new CompactRequest(revision, false))
                    .whenComplete((_, _) -> coverageCounters.count("compactions by an operator"));
          });
    }
  }

  /** Starts every member. */
  public void start() {
    members.values().forEach(SimulatedMember::start);
  }

  /** Gives the members a quota. Call this method before {@link #start}. */
  public void limitQuota(long bytes) {
    quotaBytes = bytes;
  }

  long quotaBytes() {
    return quotaBytes;
  }

  /** Makes the members write an archive. It must be called before they start. */
  public void enableArchive() {
    archive = new SimulatedArchive(queue, rng.split("archive"));
  }

  /** The archive, if the members write one. */
  public Optional<SimulatedArchive> findArchive() {
    return Optional.ofNullable(archive);
  }

  /** Returns the leader with the highest term, or null if there is no leader. */
  public @Nullable SimulatedMember leader() {
    @Nullable SimulatedMember leader = null;
    long term = 0;
    for (SimulatedMember member : members.values()) {
      if (member.isUp()) {
        ConsensusStatus status = member.status();
        if (status.leadership().self() && status.leadership().term() > term) {
          leader = member;
          term = status.leadership().term();
        }
      }
    }
    return leader;
  }

  /** Advances time. */
  public void run(long nanos) {
    long until = queue.now() + nanos;
    while (queue.nextAt() <= until) {
      queue.runNext();
      if (found != null) {
        throw found;
      }
    }
    queue.runUntil(until);
  }

  /** Reports a failure; the simulation ends after the running event. */
  public void found(InvariantFailure failure) {
    if (found == null) {
      found = failure;
    }
  }

  /** The status of all members, for reports. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("configuration ").append(invariants.configuration());
    for (SimulatedMember member : members.values()) {
      text.append(", ").append(member).append(' ');
      text.append("at ").append(member.lastApplied()).append(' ');
      text.append(member.isUp() ? member.status() : member.isRemoved() ? "removed" : "down");
    }
    return text.toString();
  }
}
