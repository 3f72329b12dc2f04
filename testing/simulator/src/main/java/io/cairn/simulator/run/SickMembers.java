// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.load.ClientState;
import io.cairn.simulator.load.Credentials;
import io.cairn.simulator.load.LoadClient;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualDisk;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes one member sick at a time, and checks that the cluster stays available (L10 to L12).
 *
 * <p>Split votes can prolong an election without a bound, so time counts only while one member has
 * led throughout.
 */
@OnLane("simulation")
final class SickMembers {
  /** How long an illness lasts. This and the next two constants count election timeouts. */
  static final int ILLNESS = 14;

  /** How long a member may take to serve again. */
  static final int RECOVERY = 16;

  /** How long a call may wait, and a watch may lag. */
  private static final int BOUND = 4;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final List<LoadClient> clients;
  private final long electionNanos;
  private @Nullable Leadership leadership;
  private long ledSinceNanos;
  private boolean isOver;

  SickMembers(SimulatedCluster cluster, List<LoadClient> clients) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.clients = clients;
    this.electionNanos = cluster.knobs().electionMillis() * 1_000_000L;
  }

  void strike(SimulatedMember member, Fault.Sick.Illness illness) {
    SimulatedMember leader = cluster.leader();
    if (leader == null || !cluster.members().values().stream().allMatch(this::isWell)) {
      return;
    }
    cluster.reached().count("sick members");
    switch (illness) {
      case CUT_OFF, ONE_LINK -> {
        cluster.outside().cutOff(member.id(), true);
        boolean isTotal = illness == Fault.Sick.Illness.CUT_OFF;
        cut((from, to) ->
            (from == member && (isTotal || to == leader))
                || (to == member && (isTotal || from == leader)));
      }
      case DEAF -> cut((_, to) -> to == member);
      case MUTE -> cut((from, _) -> from == member);
      case STALLED -> {
        member
            .disk()
            .health(new VirtualDisk.Health(300_000, (ILLNESS - 2) * electionNanos, 1000, 0, 0));
        after(1, () -> member.disk().health(VirtualDisk.Health.GOOD));
      }
      case STUCK -> member.life().stallApplying(queue.now() + ILLNESS * electionNanos);
      case KILLED -> member.crash(false);
    }
    if (member.isUp()) {
      member.call(0, () -> watch(member));
    }
    ledSinceNanos = queue.now();
    checkCalls(queue.now() + ILLNESS * electionNanos);
    after(
        ILLNESS,
        () -> {
          cluster.outside().heal();
          cluster.network().heal();
          member.start();
        });
    after(
        ILLNESS + RECOVERY,
        () -> {
          if (member.isUp()
              && !member.kernel().isServing()
              && member.disk().slowUntilNanos() < queue.now() - RECOVERY * electionNanos) {
            fail("L12", member + " does not take its clients back");
          }
        });
  }

  /** Operations that queued on a stalled disk can outlast the illness. */
  private boolean isWell(SimulatedMember member) {
    return member.isUp() && member.disk().slowUntilNanos() < queue.now();
  }

  /** Cancels all further checks. */
  void end() {
    isOver = true;
  }

  private void cut(BiPredicate<SimulatedMember, SimulatedMember> links) {
    for (SimulatedMember from : cluster.members().values()) {
      for (SimulatedMember to : cluster.members().values()) {
        if (from != to && links.test(from, to)) {
          cluster.network().wire(from.id(), to.id(), SimulatedNetwork.Wire.GOOD.withOpen(false));
        }
      }
    }
  }

  private void checkCalls(long untilNanos) {
    SimulatedMember leader = cluster.leader();
    Leadership now = leader == null ? null : leader.status().leadership();
    if (now == null || !now.equals(leadership)) {
      leadership = now;
      ledSinceNanos = queue.now();
    }
    for (LoadClient client : clients) {
      // A write in flight is not given up before the request timeout.
      long graceNanos = client.mayBeInFlight() ? cluster.knobs().requestMillis() * 1_000_000L : 0;
      client
          .findPending()
          .filter(call -> client.triesOtherMembers() && isOverdue(call.calledNanos() + graceNanos))
          .ifPresent(call -> fail("L10", "neither a response nor a refusal for " + call));
    }
    if (queue.now() < untilNanos) {
      after(0.25, () -> checkCalls(untilNanos));
    }
  }

  private void watch(SimulatedMember member) {
    WatchStream stream =
        member
            .kernel()
            .watch()
            .open(
                Credentials.ofRoot()
                    .caller(true, true, Runnable::run, AnswerRoom.UNBOUNDED, new ClientState()),
                () -> {});
    // A watcher that waits for a future revision can always move.
    stream.create(
        new WatchRequest(
            Bytes.utf8("k"), Bytes.EMPTY, Integer.MAX_VALUE, false, false, false, false, 0, false));
    after(BOUND, () -> read(member, stream, cluster.invariants().lastIndex(), queue.now()));
  }

  /** Reads as a client does, until the stream ends or the entry at {@code index} is overdue. */
  private void read(SimulatedMember member, WatchStream stream, long index, long sinceNanos) {
    member.call(
        0,
        () -> {
          try {
            var _ = stream.next(); // The first time, this is the response to the creation.
            var _ = stream.next();
          } catch (StoreException ended) {
            cluster.reached().count("watches ended on a sick member");
            stream.close();
            return;
          }
          if (queue.now() - sinceNanos < (BOUND + 2) * electionNanos) {
            after(0.5, () -> read(member, stream, index, sinceNanos));
            return;
          }
          stream.close();
          if (member.lastApplied() < index && isOverdue(sinceNanos)) {
            fail("L11", "a watch that could move is silent on " + member);
          }
        });
  }

  private boolean isOverdue(long sinceNanos) {
    return queue.now() - Math.max(sinceNanos, ledSinceNanos) > BOUND * electionNanos;
  }

  private void after(double elections, Runnable task) {
    var _ =
        queue.after(
            (long) (elections * electionNanos),
            "sick member",
            () -> {
              if (!isOver) {
                task.run();
              }
            });
  }

  private void fail(String rule, String what) {
    cluster.found(new InvariantFailure(rule, what + "; " + cluster));
  }
}
