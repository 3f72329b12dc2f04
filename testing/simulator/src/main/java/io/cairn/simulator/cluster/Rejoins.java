// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the members that rejoin under new ids, and checks rules R1 and R2 in
 * docs/internals/simulator.md.
 */
@OnLane("simulation")
public final class Rejoins {
  /**
   * The first ID given to a rejoining member. IDs are sequential, so that traces are easy to read.
   */
  private static final long FIRST_ID = 1_000;

  private final SimulatedCluster cluster;

  /** Maps the id of a former member to the member that has taken over its machine. */
  private final Map<Long, SimulatedMember> successors = new TreeMap<>();

  /** The damaged members that are exempt from further fault injection. */
  private final Set<Long> repaired = new TreeSet<>();

  private long nextId = FIRST_ID;
  private boolean isEnabled;
  private boolean areFaultsOver;

  Rejoins(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Enables {@code --auto-rejoin} on all members. Call this method before the members start. */
  public void enable() {
    isEnabled = true;
  }

  /** Whether {@code --auto-rejoin} is enabled on the members. */
  public boolean isEnabled() {
    return isEnabled;
  }

  /** Stops injecting crashes into the joining member and the leader during joins. */
  public void endFaults() {
    areFaultsOver = true;
  }

  boolean areFaultsOver() {
    return areFaultsOver;
  }

  long drawId() {
    return nextId++;
  }

  /**
   * Whether {@code id} was assigned to a rejoining process. The simulated operator never starts a
   * member with such an id.
   */
  public boolean isDrawn(long id) {
    return id >= FIRST_ID && id < nextId;
  }

  /** The member that now runs on the machine of {@code member}. */
  public SimulatedMember latest(SimulatedMember member) {
    SimulatedMember next = successors.get(member.id());
    return next == null ? member : latest(next);
  }

  /** The members that the log of {@code member} tells the operator to start. */
  public List<SimulatedMember> awaitedBy(SimulatedMember member) {
    return cluster.members().values().stream()
        .filter(each -> member.rejoin().asksForFounders() && cluster.founders().contains(each.id()))
        .map(this::latest)
        .toList();
  }

  boolean isReplaced(SimulatedMember member) {
    return successors.containsKey(member.id());
  }

  /**
   * Whether the simulator may destroy the log of {@code member} at this point. The member must be
   * down, and must have served clients earlier. A majority of the voters must keep their logs.
   */
  public boolean mayLoseLog(SimulatedMember member) {
    List<Long> voters = cluster.invariants().configuration().voters();
    List<SimulatedMember> damaged =
        listCurrent().stream().filter(each -> each.isDamaged() || each.isSpoiled()).toList();
    return !member.isUp()
        && !damaged.contains(member)
        && member.rejoin().hasPublished()
        && (voters.contains(member.id()) || isDrawn(member.id()))
        && 2 * (damaged.size() + 1) < voters.size()
        // Do not destroy the log while another member has a rolled-back directory. After rejoining,
        // this member could not detect that rollback.
        && damaged.stream().noneMatch(SimulatedMember::isRolledBack);
  }

  /** Returns the simulated members that are voters or learners in the newest configuration. */
  List<SimulatedMember> listCurrent() {
    Configuration newest = cluster.invariants().configuration();
    return cluster.members().values().stream()
        .filter(each -> newest.isVoter(each.id()) || newest.learners().contains(each.id()))
        .toList();
  }

  /**
   * Passes the process and the disk of {@code former} to a member with the id that it has obtained.
   */
  SimulatedMember succeed(SimulatedMember former, long id) {
    if (cluster.members().containsKey(id)) {
      throw new InvariantFailure("R1", former + " rejoins with the reused ID " + id);
    }
    cluster.reached().count("members that rejoined");
    SimulatedMember successor = cluster.add(id, former.directory().handOver());
    successors.put(former.id(), successor);
    successor.succeed(former);
    return successor;
  }

  void checkOneAtATime() {
    List<Long> joining =
        cluster.invariants().configuration().learners().stream().filter(this::isDrawn).toList();
    if (joining.size() > 1) {
      cluster.found(new InvariantFailure("R2", "members " + joining + " join at the same time"));
    }
  }

  /**
   * Whether every member that has lost its log is a voter again. This method also starts any such
   * member that is down.
   */
  public boolean haveAllReturned() {
    boolean all = cluster.invariants().configuration().learners().isEmpty();
    for (SimulatedMember member : List.copyOf(cluster.members().values())) {
      if (!(member.isDamaged() || isDrawn(member.id()))
          || member.isRemoved()
          || isReplaced(member)) {
        continue;
      }
      if (member.rejoin().hasOutdatedContacts()) {
        member.crash(false); // The next start names the current members, as the warning advises.
      }
      if (repaired.add(member.id()) || !member.isRunning()) {
        member.repair();
      }
      all &= !member.rejoin().needsNewId() && !(member.isUp() && member.hasForgotten());
    }
    return all;
  }
}
