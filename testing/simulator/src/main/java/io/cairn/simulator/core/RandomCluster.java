// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.Settings;
import io.cairn.environment.SplitMixRng;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A cluster of standalone Raft cores that is subjected to random faults. Messages are lost,
 * duplicated and reordered; members crash and may lose unsynced data; the network is partitioned;
 * the membership changes. The invariants are checked after every step. When the faults stop, the
 * cluster must converge and accept proposals again.
 *
 * <p>There is no clock and no engine, so this class reaches corner cases of the protocol thousands
 * of times faster than a simulation of complete members.
 */
@OnLane("owner")
public final class RandomCluster {
  private static final int STEPS = 2500;
  private static final int FURTHER = 15;
  private static final int STEPS_PER_COMEBACK = 400;

  private final SplitMixRng dice;
  private final CoreCluster cluster = new CoreCluster();
  private final int size;
  private final List<Message> late = new ArrayList<>();
  private int counter;
  private int faults = 100;

  private RandomCluster(long seed) {
    dice = new SplitMixRng(seed);
    size = 3 + dice.below(3);
    Configuration founders = Configuration.EMPTY;
    for (long id = 1; id <= size; id++) {
      founders = founders.with(new Configuration.Member(id, false, 0));
    }
    // Clusters of four members get little memory, so they must read most entries back from disk.
    int memory = size == 4 ? 100 : 1 << 20;
    Settings settings =
        new Settings(
            5, 1, dice.below(4) != 0, 200, 4, 400, 300, 500, 50, dice.below(2) * 300, memory, 200);
    for (long id = 1; id <= size + 1; id++) {
      // The last member is not in the initial configuration; it may be added later.
      cluster.members.put(id, new CoreMember(id, 0, settings, founders, cluster));
    }
    cluster.members.values().forEach(this::start);
  }

  /**
   * Runs one cluster.
   *
   * @return how often each rare situation occurred
   * @throws InvariantViolation if an invariant is violated
   */
  public static Map<String, Integer> play(long seed) {
    RandomCluster world = new RandomCluster(seed);
    world.run();
    // Safety was checked at every step. Skip the liveness check if no member can lead; see
    // dependsOnARemovedMember.
    if (!world.dependsOnARemovedMember()) {
      InvariantViolation.check(
          world.leaders().size() == 1, "the cluster has one leader after the faults (L1)");
      InvariantViolation.check(
          world.proposalIsAppliedEverywhere(),
          "every member applies a proposal after the faults (L2)");
    }
    return world.cluster.invariants().reached();
  }

  /** Runs one cluster with {@code seed}, and {@value #FURTHER} more clusters with derived seeds. */
  public static Map<String, Integer> playSome(long seed) {
    Map<String, Integer> reached = new TreeMap<>(play(seed));
    SplitMixRng further = new SplitMixRng(seed);
    for (int i = 0; i < FURTHER; i++) {
      long next = further.next() >>> 1;
      try {
        play(next).forEach((situation, times) -> reached.merge(situation, times, Integer::sum));
      } catch (InvariantViolation violation) {
        throw new InvariantViolation("cluster " + next + ": " + violation.getMessage());
      }
    }
    return reached;
  }

  private void start(CoreMember member) {
    member.start(new SplitMixRng(dice.next() | 1));
  }

  private CoreMember any() {
    return cluster.member(1 + dice.below(size + 1));
  }

  private void run() {
    // Give the Comeback scenario its own random generator, so that it does not change the random
    // numbers that the rest of the run draws.
    Rng chance = dice.split("comebacks");
    Comeback comeback = new Comeback(cluster, chance);
    boolean leadersReturn = size >= Comeback.MEMBERS_MIN && chance.below(2) == 0;
    for (int i = 0; i < STEPS; i++) {
      if (leadersReturn && chance.below(STEPS_PER_COMEBACK) == 0) {
        comeback.play();
      }
      anything();
    }
    endOfFaults();
  }

  private void anything() {
    int what = dice.below(1000);
    if (what < 550) {
      deliverOne();
    } else if (what < 750) {
      any().step(new Input.Tick());
    } else if (what < 830) {
      CoreMember member = any();
      member.persist(1 + dice.below(2));
      member.apply(1 + dice.below(5));
    } else if (what < 910) {
      proposeSome(any());
    } else if (what < 940) {
      CoreMember member = any();
      if (member.isUp()) {
        String origin = "r" + counter++;
        cluster.invariants().readBegins(origin);
        member.step(new Input.ReadIndex(origin));
      }
    } else if (what < 950) {
      any().change(change(), "c" + counter++);
    } else if (what < 955) {
      any().step(new Input.Transfer(1 + dice.below(size)));
    } else if (what < 965) {
      CoreMember member = any();
      int peer = dice.below(2 * size);
      // Both reports may be wrong.
      member.step(peer < size ? new Input.Unreachable(1 + peer) : new Input.Gone(1 + peer - size));
    } else if (what < 967) {
      deliverLate();
    } else if (what < 970) {
      hold(any());
    } else if (what < 975) {
      cutLog(any());
    } else if (what < 985) {
      cluster.installNext();
    } else {
      fault();
    }
  }

  private void deliverOne() {
    if (cluster.network.isEmpty()) {
      return;
    }
    // Deliver mostly in order, as connections do, and sometimes at random.
    int at = dice.below(4) == 0 ? dice.below(cluster.network.size()) : 0;
    Message message = cluster.network.get(at);
    int fate = dice.below(100);
    if (fate >= 3) {
      cluster.network.remove(at);
    }
    if (fate < 90) {
      cluster.hand(message);
    } else if (fate < 93) {
      late.add(message);
    }
  }

  /**
   * Delivers a message that was sent long ago. Its sender may be the leader of another term by now.
   */
  private void deliverLate() {
    if (!late.isEmpty()) {
      cluster.hand(late.remove(dice.below(late.size())));
    }
  }

  private void proposeSome(CoreMember member) {
    List<Input> inputs = new ArrayList<>();
    for (int i = dice.below(4); i >= 0; i--) {
      String text = "p" + counter++;
      inputs.add(new Input.Propose(0, List.of(Bytes.utf8(text)), List.of(text)));
    }
    member.step(inputs);
  }

  private String change() {
    return "+~-".charAt(dice.below(3)) + "n" + (1 + dice.below(size + 1));
  }

  private void hold(CoreMember member) {
    member.holdPersist = dice.below(2) == 0;
    member.holdApply = dice.below(2) == 0;
    member.step(new Input.UnloggedLimit(100 * dice.below(4)));
  }

  private void cutLog(CoreMember member) {
    if (member.isUp()) {
      member.barrier();
      if (member.engine.index() > member.diskCut
          && member.diskLog.containsKey(member.engine.index())) {
        member.cutLog(member.engine.index());
      }
    }
  }

  private void fault() {
    if (faults == 0) {
      return;
    }
    faults--;
    CoreMember member = any();
    switch (dice.below(4)) {
      case 0 -> {
        if (member.isUp()) {
          member.crash(dice.below(4));
        }
      }
      case 1 -> {
        if (!member.isUp()) {
          start(member);
        }
      }
      case 2 -> cluster.cut(member.id, 1 + dice.below(size));
      default -> cluster.heal();
    }
  }

  private void endOfFaults() {
    cluster.heal();
    for (CoreMember member : cluster.members.values()) {
      member.holdPersist = false;
      member.holdApply = false;
      if (!member.isUp()) {
        start(member);
      } else {
        member.step(List.of());
      }
    }
    for (int tick = 0; tick < 40 * 5 && !settled(); tick++) {
      cluster.members.values().forEach(member -> member.step(new Input.Tick()));
      cluster.settle(message -> true);
    }
  }

  private boolean settled() {
    return leaders().size() == 1
        && cluster.members.values().stream()
            .filter(this::isMember)
            .allMatch(member -> member.commit == leaders().getFirst().commit);
  }

  /** Returns the leader with the highest term. The list is empty if there is no leader. */
  private List<CoreMember> leaders() {
    List<CoreMember> leaders =
        cluster.members.values().stream()
            .filter(m -> m.core().role().kind() == RoleKind.LEADER)
            .toList();
    long newest = leaders.stream().mapToLong(m -> m.term).max().orElse(0);
    return leaders.stream().filter(m -> m.term == newest).toList();
  }

  /**
   * Whether the cluster is stuck waiting for the vote of a removed member. Suppose that A and B are
   * the voters, and B is removed. A crashes before it learns of the removal, and loses an
   * acknowledged entry. Membership changes take effect only when they are applied, so A still needs
   * B's vote. B does not grant the vote, because B's log is longer. etcd has the same known
   * limitation. About one in 40,000 random clusters reaches this state.
   */
  private boolean dependsOnARemovedMember() {
    for (CoreMember removed : cluster.members.values()) {
      Configuration known = removed.core().configuration();
      if (known.voterCount() == 1 && !known.isVoter(removed.id)) {
        CoreMember left = cluster.member(known.voter(0));
        if (left.core().configuration().isVoter(removed.id)
            && removed.core().lastIndex() > left.core().lastIndex()) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean proposalIsAppliedEverywhere() {
    // Allow time for one more election, because the last membership change may remove the leader.
    for (int tick = 0; tick < 60; tick++) {
      if (tick < 40 && !leaders().isEmpty()) {
        leaders().getFirst().propose("last" + tick);
      }
      cluster.settle(message -> true);
      cluster.members.values().forEach(member -> member.step(new Input.Tick()));
    }
    CoreMember leader = leaders().getFirst();
    return cluster.invariants().wasAcknowledged("last39")
        && cluster.members.values().stream()
            .filter(this::isMember)
            .allMatch(member -> member.state.index() == leader.state.index());
  }

  private boolean isMember(CoreMember member) {
    return leaders().getFirst().state.configuration().find(member.id) != null;
  }
}
