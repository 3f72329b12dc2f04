// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import static io.cairn.simulator.core.Explorer.Scarce.BEAT;
import static io.cairn.simulator.core.Explorer.Scarce.CHANGE;
import static io.cairn.simulator.core.Explorer.Scarce.CRASH;
import static io.cairn.simulator.core.Explorer.Scarce.LOSS;
import static io.cairn.simulator.core.Explorer.Scarce.PROPOSAL;
import static io.cairn.simulator.core.Explorer.Scarce.READ;
import static io.cairn.simulator.core.Explorer.Scarce.REPEAT;
import static io.cairn.simulator.core.Explorer.Scarce.TIMEOUT;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Explores every possible order of events in a small cluster of Raft cores. Messages may be
 * reordered, duplicated or lost, and disk syncs may be delayed. At any moment, a member may time
 * out, crash, propose an entry or start a read. Within the bounds the search is exhaustive.
 *
 * <p>The search is depth-first. Each state is explored only once. The observations made so far
 * count as part of the state.
 */
@OnLane("owner")
public final class Explorer {
  /** The kinds of events that may occur only a limited number of times in a search. */
  public enum Scarce {
    TIMEOUT,
    PROPOSAL,
    CHANGE,
    READ,
    BEAT,
    CRASH,
    LOSS,
    REPEAT
  }

  /**
   * The bounds of the search.
   *
   * @param voters the initial number of voters; a membership change may remove the first or last
   *     voter
   * @param learners the initial number of learners; a membership change may promote the first
   *     learner
   * @param preVote whether members use pre-votes
   * @param allowed how many times each kind of bounded event may occur; 0 by default
   */
  public record Bounds(int voters, int learners, boolean preVote, Map<Scarce, Integer> allowed) {
    /** Copies the map. */
    public Bounds {
      allowed = new EnumMap<>(allowed);
    }
  }

  /** Search bounds that are small enough for an exhaustive search to finish within seconds. */
  public static final List<Bounds> SMALL =
      List.of(
          new Bounds(3, 0, false, Map.of(TIMEOUT, 1, PROPOSAL, 1)),
          new Bounds(2, 0, true, Map.of(TIMEOUT, 2, READ, 1, BEAT, 1)),
          new Bounds(2, 0, true, Map.of(TIMEOUT, 2, READ, 1, CRASH, 1)),
          new Bounds(2, 0, true, Map.of(TIMEOUT, 2, PROPOSAL, 1, CRASH, 1)),
          new Bounds(2, 0, true, Map.of(TIMEOUT, 2, PROPOSAL, 1, LOSS, 1, REPEAT, 1)));

  /**
   * Bounds for long searches, which take minutes. Some of these searches stop before they have
   * visited all states.
   */
  public static final List<Bounds> LARGE =
      List.of(
          new Bounds(2, 1, true, Map.of(TIMEOUT, 1, CHANGE, 1)),
          new Bounds(3, 0, false, Map.of(TIMEOUT, 2)),
          new Bounds(3, 0, false, Map.of(TIMEOUT, 1, CHANGE, 1)),
          new Bounds(2, 0, true, Map.of(TIMEOUT, 2, PROPOSAL, 1, READ, 1, BEAT, 1, CRASH, 1)),
          new Bounds(2, 1, true, Map.of(TIMEOUT, 2, PROPOSAL, 1, CHANGE, 1)),
          new Bounds(3, 0, true, Map.of(TIMEOUT, 3, PROPOSAL, 2, CRASH, 1)));

  /**
   * The result.
   *
   * @param states the number of different states
   * @param depth the longest sequence of events
   * @param complete whether all states within the bounds were visited
   * @param reached how often each rare situation occurred
   */
  public record Explored(long states, int depth, boolean complete, Map<String, Integer> reached) {}

  private final long statesMax;

  /**
   * Assigns a number to each distinct component of a cluster state. Two states are equal if their
   * components have the same numbers.
   */
  private final Map<Object, Integer> numbers = new HashMap<>();

  // The hashes of visited states. Among a hundred million states, the probability of a collision is
  // 1 in 3000.
  private final Set<Long> met = new HashSet<>();
  private final Deque<SmallWorld.Move> path = new ArrayDeque<>();
  private int depth;
  private boolean complete = true;

  private Explorer(long statesMax) {
    this.statesMax = statesMax;
  }

  /**
   * Runs the search.
   *
   * @param statesMax the number of distinct states after which the search gives up
   * @throws InvariantViolation if an invariant can be violated; the message lists the events
   */
  public static Explored explore(Bounds bounds, long statesMax) {
    Explorer explorer = new Explorer(statesMax);
    SmallWorld origin = new SmallWorld(bounds);
    explorer.met.add(explorer.key(origin));
    explorer.goOn(origin);
    return new Explored(
        explorer.met.size(),
        explorer.depth,
        explorer.complete,
        new TreeMap<>(origin.invariants().reached()));
  }

  private void goOn(SmallWorld world) {
    depth = Math.max(depth, path.size());
    for (SmallWorld.Move move : world.moves()) {
      if (met.size() >= statesMax) {
        complete = false;
        return;
      }
      SmallWorld next = world.copy();
      path.addLast(move);
      make(move, next);
      if (met.add(key(next))) {
        goOn(next);
      }
      path.removeLast();
    }
  }

  private void make(SmallWorld.Move move, SmallWorld world) {
    try {
      move.happens().accept(world);
    } catch (InvariantViolation violation) {
      StringBuilder how = new StringBuilder(String.valueOf(violation.getMessage()));
      path.forEach(step -> how.append("\n  ").append(step));
      throw new InvariantViolation(how.toString());
    }
  }

  private long key(SmallWorld world) {
    long key = 0;
    for (Object part : world.parts()) {
      key = mix(key + number(part));
    }
    // Messages may arrive in any order, so combine their hashes with an order-independent sum.
    long inFlight = 0;
    for (Object message : world.messages()) {
      inFlight += mix(number(message));
    }
    return mix(key + inFlight);
  }

  /** One step of SplitMix64: the increment, then the finalizer. */
  private static long mix(long value) {
    long mixed = value + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  private int number(Object part) {
    Integer known = numbers.get(part);
    if (known == null) {
      known = numbers.size();
      numbers.put(part, known);
    }
    return known;
  }
}
