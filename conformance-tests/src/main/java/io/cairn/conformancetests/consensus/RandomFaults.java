// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.Consensus;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends random proposals and reads to all members while injecting faults: kills, power failures,
 * disconnections and message loss. The state machines store nothing, so every start replays the
 * log.
 */
final class RandomFaults {
  /** A read, and the lowest index that it may return. */
  private record Read(Member member, long atLeast, CompletableFuture<Long> response) {}

  private final Cluster cluster;
  private final VirtualTime world;
  private final List<Read> reads = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  RandomFaults(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
  }

  /**
   * Injects the given number of random events, repairs all faults, and returns the rule violations
   * found.
   */
  List<String> run(int events) {
    for (int i = 0; i < events; i++) {
      happen();
      world.passMillis(world.random().nextInt(120));
    }
    return settle();
  }

  /** What happens to a busy cluster. */
  enum Event {
    NOTHING,
    TRANSFER_OF_LEADERSHIP,
    ISOLATED_LEADER,
    POWER_CUT_OF_ALL
  }

  /** Proposes and reads on all members faster than messages travel. Returns the violations. */
  List<String> runBusy(Event event) {
    Member leader = cluster.leader();
    for (int step = 0; step < 300; step++) {
      cluster.members().get(world.random().nextInt(cluster.members().size())).propose();
      cluster.running().forEach(this::read);
      if (step == 200) {
        switch (event) {
          case NOTHING -> {}
          case TRANSFER_OF_LEADERSHIP -> {
            var _ = leader.consensus().transferLeadership(cluster.follower().id());
          }
          case ISOLATED_LEADER -> cluster.network().isolate(leader.id());
          case POWER_CUT_OF_ALL -> {
            cluster.members().forEach(Member::cutPower);
            cluster.members().forEach(Member::start);
          }
        }
      }
      world.passMillis(step < 240 ? 1 : 50);
    }
    return settle();
  }

  /**
   * Separates some members from a majority, which goes on writing, and uses them meanwhile. Returns
   * the violations.
   */
  List<String> runIsolated(List<Member> minority) {
    List<Member> others =
        cluster.members().stream().filter(each -> !minority.contains(each)).toList();
    if (minority.size() == 1) {
      cluster.network().isolate(minority.getFirst().id()); // This also cuts it off a shared log.
    }
    for (Member inside : minority) {
      for (Member outside : others) {
        cluster.network().cut(inside.id(), outside.id(), true);
        cluster.network().cut(outside.id(), inside.id(), true);
      }
    }
    for (int step = 0; step < 40; step++) {
      others.getFirst().propose();
      world.passMillis(Cluster.HEARTBEAT_MILLIS);
      minority.forEach(this::read);
      minority.get(step % minority.size()).propose();
    }
    return settle();
  }

  /** What a member has missed. */
  enum Lag {
    MANY_ENTRIES,
    LARGE_ENTRIES,
    A_RESTART,
    A_SNAPSHOT
  }

  /** Leaves a member far behind, and uses it while it catches up. Returns the violations. */
  List<String> runWithLag(Member behind, Lag lag, boolean losesLeader) {
    cluster.network().isolate(behind.id());
    for (int batch = 0; batch < (lag == Lag.LARGE_ENTRIES ? 8 : 20); batch++) {
      Member leader = cluster.leader();
      for (int i = 0; i < (lag == Lag.LARGE_ENTRIES ? 10 : 100); i++) {
        leader.propose(lag == Lag.LARGE_ENTRIES ? 20_000 : 200);
      }
      world.passMillis(50);
      if (lag == Lag.A_SNAPSHOT) {
        cluster.running().forEach(member -> member.machine().barrier());
        world.passMillis(200);
      }
    }
    if (losesLeader) {
      cluster.leader().kill();
    }
    if (lag == Lag.A_RESTART) {
      behind.cutPower();
      behind.start();
    }
    read(behind);
    cluster.network().heal();
    for (int millis = 0; millis < 100; millis++) {
      cluster.running().forEach(this::read);
      behind.propose();
      world.passMillis(millis);
    }
    return settle();
  }

  private List<String> settle() {
    cluster.network().heal();
    cluster.members().stream().filter(member -> !member.isRunning()).forEach(Member::start);
    world.passMillis(2L * Cluster.REQUEST_MILLIS);
    if (!cluster.converges()) {
      violations.add("the members do not converge: " + points());
    }
    judge();
    return violations;
  }

  private void happen() {
    Member member = cluster.members().get(world.random().nextInt(cluster.members().size()));
    int die = world.random().nextInt(100);
    if (!member.isRunning()) {
      if (die < 40) {
        member.start();
      }
      return;
    }
    if (die < 60) {
      for (int i = 1 + world.random().nextInt(5); i > 0; i--) {
        member.propose();
      }
    } else if (die < 80) {
      read(member);
    } else if (die < 84) {
      member.kill();
    } else if (die < 88) {
      member.cutPower();
    } else if (die < 92) {
      cluster.network().isolate(member.id());
    } else if (die < 94) {
      cluster.network().lose(world.random().nextInt(30));
    } else if (die == 94) {
      cluster.running().forEach(Member::cutPower);
    } else {
      cluster.network().heal();
    }
  }

  private void read(Member member) {
    long atLeast = cluster.ledger().acknowledged();
    long atOnce = member.consensus().tryReadIndex();
    if (atOnce != Consensus.NO_INDEX && atOnce < atLeast) {
      violations.add(
          "C7: an immediate read shows %d, but %d was acknowledged".formatted(atOnce, atLeast));
    }
    reads.add(new Read(member, atLeast, member.read()));
  }

  private void judge() {
    Ledger ledger = cluster.ledger();
    violations.addAll(ledger.breaches());
    ledger.repeated().forEach(text -> violations.add("C3: applied twice: " + text));
    ledger
        .withoutExactlyOneResponse()
        .forEach(command -> violations.add("C3: not completed exactly once: " + command));
    ledger.appliedThoughDropped().forEach(command -> violations.add("C4: applied: " + command));
    for (Read read : reads) {
      if (read.response.isDone()
          && !read.response.isCompletedExceptionally()
          && read.response.join() < read.atLeast) {
        violations.add(
            "C7: member %d shows %d, but %d was acknowledged"
                .formatted(read.member.id(), read.response.join(), read.atLeast));
      }
    }
    for (Member member : cluster.running()) {
      String reason = member.exitReason();
      if (reason != null) {
        violations.add("member %d has exited: %s".formatted(member.id(), reason));
      }
      Set<String> applied = new HashSet<>(member.machine().applied());
      ledger
          .appliedCommands()
          .filter(command -> !applied.contains(command.text()))
          .forEach(command ->
              violations.add("C1: member %d has lost %s".formatted(member.id(), command)));
    }
  }

  private List<String> points() {
    return cluster.running().stream()
        .map(member -> member.id() + " at " + member.machine().point().index())
        .toList();
  }
}
