// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Elects a leader a second time while acknowledgements from its earlier term are still in flight.
 *
 * <p>The leader and one follower append entries that no other member receives. Another leader
 * replaces these entries, and transfers leadership back. The follower's earlier acknowledgements
 * say nothing about the leader's new log, and must not count. Random faults rarely produce this
 * sequence: the entries must reach too few members to be committed, and the acknowledgements must
 * be delayed through two elections.
 */
@OnLane("owner")
final class Comeback {
  /**
   * The scenario needs at least five members, so that the other members can form a majority without
   * the leader and one follower.
   */
  static final int MEMBERS_MIN = 5;

  private static final int TICKS_MAX = 40;

  private final CoreCluster cluster;
  private final Rng dice;
  private int proposals;

  Comeback(CoreCluster cluster, Rng dice) {
    this.cluster = cluster;
    this.dice = dice;
  }

  /**
   * Runs the re-election scenario. It stops early if the cluster is not in the right state for the
   * next step.
   */
  void play() {
    List<CoreMember> all = List.copyOf(cluster.members.values());
    CoreMember first = leaderAmong(all);
    CoreMember companion = all.get(dice.below(all.size()));
    if (first == null || first == companion || !companion.isUp()) {
      return;
    }
    long term = first.core().role().term();
    List<CoreMember> others = new ArrayList<>(all);
    others.remove(first);
    others.remove(companion);

    propose(first, 2 + dice.below(8));
    finishWork(List.of(first));
    cluster.deliver(message -> isBetween(message, first, companion));
    finishWork(List.of(companion));
    List<Message> late = takeAcknowledgements(companion, first);

    CoreMember second = awaitLeader(others, null, term);
    if (second == null) {
      return;
    }
    propose(second, dice.below(3));
    others.add(first);
    if (awaitLeader(others, first, term) == first) {
      late.forEach(cluster::hand);
    }
  }

  private void propose(CoreMember leader, int count) {
    for (int i = 0; i < count; i++) {
      leader.propose("comeback" + proposals++);
    }
  }

  private static void finishWork(List<CoreMember> members) {
    for (CoreMember member : members) {
      member.persist(Integer.MAX_VALUE);
      member.apply(Integer.MAX_VALUE);
    }
  }

  private List<Message> takeAcknowledgements(CoreMember from, CoreMember to) {
    List<Message> taken = new ArrayList<>();
    cluster.network.removeIf(message ->
        message instanceof Message.AppendAccepted
            && isBetween(message, from, to)
            && taken.add(message));
    return taken;
  }

  /**
   * Runs the members in {@code group} until they elect a leader in a term greater than {@code
   * after}. All messages within the group are delivered.
   *
   * @param wanted the member that should lead, or null for any
   */
  private @Nullable CoreMember awaitLeader(
      List<CoreMember> group, @Nullable CoreMember wanted, long after) {
    for (int ticks = 0; ticks < TICKS_MAX; ticks++) {
      do {
        CoreMember leader = leaderAmong(group);
        if (leader != null
            && leader.core().role().term() > after
            && (wanted == null || leader == wanted)) {
          return leader;
        }
        finishWork(group);
      } while (cluster.deliver(message -> isWithin(message, group)) > 0);
      CoreMember leader = leaderAmong(group);
      if (leader != null && wanted != null) {
        leader.step(new Input.Transfer(wanted.id));
      }
      group.forEach(member -> member.step(new Input.Tick()));
    }
    return null;
  }

  private static @Nullable CoreMember leaderAmong(Collection<CoreMember> members) {
    CoreMember newest = null;
    for (CoreMember member : members) {
      if (member.isUp()
          && member.core().role().kind() == RoleKind.LEADER
          && (newest == null || member.core().role().term() > newest.core().role().term())) {
        newest = member;
      }
    }
    return newest;
  }

  private static boolean isBetween(Message message, CoreMember from, CoreMember to) {
    return message.header().from() == from.id && message.header().to() == to.id;
  }

  private static boolean isWithin(Message message, List<CoreMember> group) {
    return group.stream().anyMatch(member -> member.id == message.header().from())
        && group.stream().anyMatch(member -> member.id == message.header().to());
  }
}
