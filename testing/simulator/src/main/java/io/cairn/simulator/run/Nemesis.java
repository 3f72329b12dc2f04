// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.load.LoadClient;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.virtualtime.VirtualDisk;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Injects the faults that a plan specifies. */
@OnLane("simulation")
final class Nemesis {
  private static final long MILLI = 1_000_000;

  private final SimulatedCluster cluster;
  private final CoverageCounters coverageCounters;
  private final SickMembers sick;
  private final SlowLinks slowLinks;

  /** The IDs of the members that the fault plan has added, keyed by their numbers in the plan. */
  private final Map<Long, Long> joined = new TreeMap<>();

  /** Members for which an alarm may have been raised. */
  private final Set<Long> alarmed = new TreeSet<>();

  /** Members whose removal from a shared log was requested. It may take effect at any time. */
  private final Set<Long> leaving = new TreeSet<>();

  /** Whether the fault plan has tried to add a member. */
  private boolean grows;

  private boolean over;

  Nemesis(SimulatedCluster cluster, List<LoadClient> clients) {
    this.sick = new SickMembers(cluster, clients);
    this.slowLinks = new SlowLinks(cluster);
    this.cluster = cluster;
    this.coverageCounters = cluster.reached();
  }

  void schedule(List<Fault.Timed> faults) {
    long begin = cluster.queue().now();
    for (Fault.Timed timed : faults) {
      cluster
          .queue()
          .at(
              begin + timed.atMillis() * MILLI,
              timed.fault().text(),
              () -> {
                if (!over) {
                  strike(timed.fault());
                }
              });
    }
  }

  /** Cancels all further faults. */
  void end() {
    over = true;
    sick.end();
    slowLinks.end();
    cluster.rejoins().endFaults();
  }

  private @Nullable SimulatedMember find(long number) {
    if (number == Fault.LEADER) {
      return cluster.leader();
    }
    Long id = joined.getOrDefault(number, number);
    SimulatedMember first = cluster.members().get(id);
    return first == null ? null : cluster.rejoins().latest(first);
  }

  private void strike(Fault fault) {
    coverageCounters.count(
        "fault " + fault.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    switch (fault) {
      case Fault.Crash(long number, boolean power) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isRunning()) {
          member.crash(power);
        }
      }
      case Fault.Within(long number, int operations) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isUp()) {
          member.crashWithin(operations);
        }
      }
      case Fault.Restart(long number) -> {
        if (number == Fault.LEADER) {
          List.copyOf(cluster.members().values()).forEach(Nemesis::restart);
        } else {
          restart(find(number));
        }
      }
      case Fault.Pause(long number, long millis) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isUp()) {
          member.life().pauseUntil(cluster.queue().now() + millis * MILLI);
        }
      }
      case Fault.Machine machine -> {
        SimulatedMember member = find(machine.member());
        if (member != null) {
          member.machine(
              new MemberLife.Machine(
                  machine.clockPerMille() / 1000.0,
                  machine.wallOffsetMillis(),
                  machine.slowness()));
        }
      }
      case Fault.Sleep(long number, long millis) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isUp()) {
          member.life().sleepUntil(cluster.queue().now() + millis * MILLI);
        }
      }
      case Fault.Cut(long from, long to) -> cut(from, to);
      case Fault.Sick(Fault.Sick.Illness illness, long number) -> {
        SimulatedMember member = find(number);
        if (member != null) {
          sick.strike(member, illness);
        }
      }
      case Fault.Slow slow -> {
        SimulatedMember member = find(slow.member());
        if (member != null) {
          slowLinks.strike(member, slow);
        }
      }
      case Fault.Distance(long micros) ->
          cluster.network().usual(SimulatedNetwork.Wire.distant(micros * 1000));
      case Fault.Heal _ -> cluster.network().heal();
      case Fault.Wires wires ->
          cluster
              .network()
              .usual(
                  new SimulatedNetwork.Wire(
                      true,
                      wires.delayMicros() * 1000,
                      wires.lossPerMille(),
                      wires.wildPerMille(),
                      0));
      case Fault.Break(long a, long b) -> {
        SimulatedMember one = find(a);
        SimulatedMember other = find(b);
        if (one != null && other != null && one != other) {
          cluster.network().breakConnections(one.id(), other.id());
        }
      }
      case Fault.Disk disk -> {
        SimulatedMember member = find(disk.member());
        if (member != null) {
          member.mayFail();
          member
              .disk()
              .health(
                  new VirtualDisk.Health(
                      300_000,
                      disk.slowMillis() * MILLI,
                      disk.slowPerMille(),
                      disk.syncErrors(),
                      disk.writeErrors()));
        }
      }
      case Fault.Room(long number, long bytes) -> {
        SimulatedMember member = find(number);
        if (member != null) {
          member.mayFail();
          member.disk().room(bytes);
        }
      }
      case Fault.Rot(long number, int perMille) -> {
        SimulatedMember member = find(number);
        if (member != null && mayLoseLog(member) && member.rot(perMille)) {
          coverageCounters.count("bits flipped");
        }
      }
      case Fault.Spoil(long number, int perMille) -> {
        SimulatedMember member = find(number);
        if (member != null && canLoseOne() && member.spoil(perMille)) {
          coverageCounters.count(member.isUp() ? "records damaged" : "engines deleted");
        }
      }
      case Fault.Wipe(long number) -> {
        SimulatedMember member = find(number);
        if (member != null && mayLoseLog(member) && cluster.knowsDirectoryOf(member)) {
          member.wipe();
          coverageCounters.count("directories wiped");
        }
      }
      case Fault.Copy(long number) -> {
        SimulatedMember member = find(number);
        if (member != null && !member.isRolledBack()) {
          coverageCounters.count("directories copied" + (member.isUp() ? " in use" : ""));
          member.copyDirectory();
        }
      }
      case Fault.RollBack(long number) -> {
        SimulatedMember member = find(number);
        // Skip the rollback if the fault plan has already tried to add a member. The new member
        // could not detect that another member's directory has been replaced with an older copy.
        boolean again = member != null && member.isRolledBack() && !member.isUp();
        if (member != null && !grows && (again || mayBeDamaged(member)) && member.rollBack()) {
          coverageCounters.count("directories rolled back" + (again ? " again" : ""));
        }
      }
      // These options are set before the members start.
      case Fault.AutoRejoin _, Fault.Postgres _, Fault.Archive _ -> {}
      case Fault.Operate _ ->
          throw new IllegalArgumentException("incidents run only with the default parts");
      case Fault.Transfer(long to) -> {
        SimulatedMember leader = cluster.leader();
        SimulatedMember target = find(to);
        if (leader != null && target != null && leader != target) {
          leader.transfer(target.id());
        }
      }
      case Fault.Change(Fault.Change.What kind, long number) -> change(kind, number);
      case Fault.Defragment(long number) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isUp()) {
          member.call(
              0,
              () ->
                  note(
                      "defragmentations",
                      member.kernel().maintenance().defragment(Caller.LOCAL).thenApply(_ -> true)));
        }
      }
      case Fault.Alarm(long number, boolean raise) -> {
        SimulatedMember member = find(number);
        if (member != null && member.isUp()) {
          alarm(member, member.id(), raise);
        }
      }
    }
  }

  /**
   * Whether a fault may damage {@code member}. A majority of the voters must stay intact, so a
   * cluster of one or two voters is never damaged.
   */
  private boolean mayBeDamaged(SimulatedMember member) {
    return !member.isUp() && canLoseOne();
  }

  private boolean canLoseOne() {
    return cluster.invariants().configuration().voters().size() > 2
        && cluster.members().values().stream()
            .noneMatch(member -> member.isDamaged() || member.isSpoiled());
  }

  /**
   * Whether a fault may destroy the log of {@code member}. If automatic rejoining is enabled,
   * damaged members recover, so several members may lose their logs one after another.
   */
  private boolean mayLoseLog(SimulatedMember member) {
    return cluster.rejoins().isEnabled()
        ? cluster.rejoins().mayLoseLog(member)
        : mayBeDamaged(member);
  }

  private static void restart(@Nullable SimulatedMember member) {
    if (member != null && !member.isRemoved()) {
      member.start();
    }
  }

  private void cut(long from, long to) {
    SimulatedMember one = find(from);
    SimulatedMember other = find(to);
    if (one != null && other != null && one != other) {
      SimulatedNetwork network = cluster.network();
      network.wire(one.id(), other.id(), network.wireOf(one.id(), other.id()).withOpen(false));
    }
  }

  /**
   * Sends a membership change to the leader, as an operator would. If the change adds a member,
   * that member is then started.
   */
  private void change(Fault.Change.What kind, long number) {
    SimulatedMember asked = cluster.leader();
    boolean adds = kind == Fault.Change.What.ADD || kind == Fault.Change.What.LEARN;
    if (asked == null
        || (adds && cluster.members().values().stream().anyMatch(SimulatedMember::isRolledBack))) {
      return;
    }
    grows |= adds;
    ClusterService service = asked.kernel().cluster();
    SimulatedMember subject = find(number);
    List<String> urls = List.of(SimulatedNetwork.urlOf(number));
    asked.call(
        0,
        () -> {
          switch (kind) {
            case ADD -> startWhenAdded(number, service.add(Caller.LOCAL, urls, false));
            case LEARN -> startWhenAdded(number, service.add(Caller.LOCAL, urls, true));
            case PROMOTE -> {
              if (subject != null) {
                note("promotions", service.promote(Caller.LOCAL, subject.id()));
              }
            }
            case REMOVE -> {
              if (subject != null
                  && !subject.isRemoved()
                  && (asked.needsMajority() || mayLeaveSharedLog(subject))) {
                note("removals", service.remove(Caller.LOCAL, subject.id()));
              }
            }
          }
        });
  }

  /**
   * Whether another voter that has started would remain. In these runs a member joins through a
   * peer, not through the shared log, and without a majority to protect the kernel allows the
   * removal of the last such peer.
   */
  private boolean mayLeaveSharedLog(SimulatedMember member) {
    boolean leavesPeer =
        cluster.invariants().configuration().voters().stream()
            .filter(id -> id != member.id() && !leaving.contains(id))
            .map(cluster.members()::get)
            .anyMatch(other -> other != null && !other.isNew());
    if (leavesPeer) {
      leaving.add(member.id());
    }
    return leavesPeer;
  }

  /**
   * Asks {@code member} to raise or clear a NOSPACE alarm. {@code about} is the ID of the member
   * that the alarm concerns.
   */
  private void alarm(SimulatedMember member, long about, boolean raise) {
    alarmed.add(about);
    Alarm.Action action = raise ? Alarm.Action.ACTIVATE : Alarm.Action.DEACTIVATE;
    MaintenanceService service = member.kernel().maintenance();
    member.call(
        0,
        () ->
            note(
                raise ? "alarms raised" : "alarms cleared",
                service.alarm(Caller.LOCAL, action, new Alarm(about, Alarm.Kind.NOSPACE))));
  }

  /** Clears all alarms that were ever raised. */
  void disarm(SimulatedMember member) {
    List.copyOf(alarmed).forEach(about -> alarm(member, about, false));
  }

  private void startWhenAdded(long number, CompletionStage<ClusterService.Added> response) {
    response.whenComplete((added, _) -> {
      if (added != null) {
        coverageCounters.count("members added");
        long id = added.member().id();
        cluster
            .queue()
            .after(
                MILLI,
                "operator starts m" + number,
                () -> {
                  if (!cluster.members().containsKey(id)) {
                    joined.put(number, id);

                    cluster.add(id).start();
                  }
                });
      }
    });
  }

  private void note(String what, CompletionStage<?> response) {
    response.whenComplete(
        (done, _) -> coverageCounters.count(what + (done == null ? " refused" : "")));
  }
}
