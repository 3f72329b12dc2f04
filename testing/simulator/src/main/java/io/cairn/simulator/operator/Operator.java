// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.archive.format.Timeline;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Leads a site through one incident after another, and inspects the site after each. */
@OnLane("simulation")
public final class Operator implements AutoCloseable {
  private static final int TIMES_CHECKED = 12;

  private final Site site;
  private final Remedies remedies;
  private final Disasters disasters;
  private final Mishaps mishaps;
  private final Takeovers takeovers;

  /** The archive at the last inspection; null before the first cluster is set up. */
  private Bucket.@Nullable Archived archived;

  private long inspectedMillis;

  /** Creates a site whose machines are empty. */
  public Operator(EventQueue queue, CoverageCounters reached, int members, Knobs knobs, Rng rng) {
    this.site = new Site(queue, reached, members, knobs, rng);
    this.remedies = new Remedies(site);
    this.disasters = new Disasters(site, remedies);
    this.mishaps = new Mishaps(site, remedies);
    this.takeovers = new Takeovers(site, remedies, disasters);
    this.inspectedMillis = site.wallMillis();
    if (site.oneIn(2)) {
      site.machines.forEach(machine -> machine.flags.add(Machine.Flag.AUTO_REJOIN));
    }
    site.ledger.keepWriting();
  }

  /**
   * Handles an incident, unless it cannot happen to the present cluster.
   *
   * @throws InvariantFailure if a guarantee of recovery is violated
   */
  public void handle(Incident incident, Rng dice) {
    site.dice = dice;
    site.queue.note("incident " + incident);
    try {
      if (archived == null) {
        disasters.setUp(incident == Incident.SET_UP_POSTGRES);
      } else if (incident.isPossible(site.sharesLog(), site.machines.size())) {
        site.reached.count("incident " + incident);
        cause(incident, archived);
      }
      inspect();
    } catch (IOException e) {
      throw new InvariantFailure("A1", "the archive cannot be restored", e);
    }
  }

  private void cause(Incident incident, Bucket.Archived before) throws IOException {
    switch (incident) {
      case SET_UP_RAFT, SET_UP_POSTGRES -> disasters.setUp(site.sharesLog());
      case OTHER_OPTIONS -> mishaps.changeOptions();
      case LOST_DISK -> mishaps.loseDisk();
      case OLDER_COPY -> mishaps.startOlderCopy();
      case FORMER_VOLUME -> {
        Machine machine = site.victim();
        if (machine.formerVolumes.isEmpty()) {
          disasters.setUp(site.sharesLog());
          inspect();
        }
        mishaps.startFormerVolume(machine);
      }
      case SWAPPED_ADDRESSES -> mishaps.swapAddresses();
      case DIVERGENCE -> mishaps.diverge();
      case DRILL -> mishaps.drill();
      case CLOCK_STEP -> mishaps.stepClock();
      case ARCHIVE_OUTAGE -> mishaps.interruptArchive();
      case LOST_LOG -> disasters.loseLog(before);
      case LOST_SIDE -> takeovers.loseSide();
      case CONTESTED_TAKEOVER -> new ContestedTakeover(site, remedies, disasters).run();
      case NEEDLESS_FORCE -> takeovers.forceHealthyMember();
      case FORK -> takeovers.forkHistory();
      case DISPUTE -> disasters.dispute();
      case DATABASE_TURNED_BACK -> disasters.turnDatabaseBack(before);
      case OTHER_CONSENSUS -> disasters.changeConsensus(before);
      case RESTORE -> {
        disasters.restore(before);
        if (site.oneIn(2)) {
          inspect();
          site.reached.count("second restores");
          disasters.restore(before);
        }
      }
    }
  }

  /** Requires that all members serve all keys, and that new writes reach the archive. */
  private void inspect() throws IOException {
    remedies.awaitServing(site.machines);
    long written = site.ledger.audit(site.leader()).revision() + 5;
    remedies.followUntil(
        "new writes in the archive",
        () ->
            site.machines.stream().allMatch(Machine::isServing)
                && site.bucket.canRestore(site.leader().timeline(), written));
    long now = site.wallMillis();
    Timeline timeline = site.bucket.timeline(site.leader().timeline());
    Bucket.Archived found = new Bucket.Archived(timeline, site.ledger.audit(site.leader()));
    for (Machine machine : site.machines) {
      var _ = site.ledger.audit(machine);
      machine.isSuspect = false;
      machine.flags.remove(Machine.Flag.NO_ARCHIVE_GUARD);
      machine.initialCluster = site.machines;
    }
    for (int i = 0; i < TIMES_CHECKED; i++) {
      var _ =
          site.bucket.atTime(found, inspectedMillis + (now - inspectedMillis) * i / TIMES_CHECKED);
    }
    archived = found;
    inspectedMillis = now;
    site.pass(site.dice.below(500));
  }

  /** Kills all processes, which releases their memory. */
  @Override
  public void close() {
    site.machines.forEach(Machine::kill);
    site.spare.kill();
  }
}
