// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.check.SearchCheck.Judged;
import io.cairn.simulator.check.SearchCheck.Verdict;
import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of operations that explains all responses and respects real-time order.
 * This is the algorithm of Wing and Gong with Lowe's memoization, which stores hashes of states.
 *
 * <p>An operation with an unknown outcome may take effect at any time after its call, or never.
 */
@OnLane("owner")
final class OrderSearch {
  private static final Operation EMPTY =
      new Operation(
          0, 0, 0, new Call.KeepAlive(0), 0, Operation.NEVER, new Outcome.Unknown("head"));

  private final Node head;
  private final SearchPruning searchPruning;

  // The visited states. This set is never iterated, so its order does not matter.
  private final Set<Memo> seen = new HashSet<>();

  private final List<Frame> stack = new ArrayList<>();

  /** The sum of the hashes of the operations that have taken effect. */
  private long done;

  /** The number of operations with a known outcome that have not taken effect yet. */
  private int missing;

  /** The number of operations with an unknown outcome that are assumed to have taken effect. */
  private int guessed;

  private long steps;

  private OrderSearch(Node head, int certain, SearchPruning searchPruning) {
    this.head = head;
    this.missing = certain;
    this.searchPruning = searchPruning;
  }

  /**
   * Creates a search for a valid order of {@code operations}, which all belong to one independent
   * group of keys.
   */
  static OrderSearch of(List<Judged> operations, SearchPruning searchPruning) {
    List<Node> nodes = new ArrayList<>();
    int certain = 0;
    for (Judged one : operations) {
      Node returns = null;
      if (one.operation().isOk()) {
        returns = new Node(one);
        nodes.add(returns);
      }
      Node call = new Node(one, returns, searchPruning);
      nodes.add(call);
      certain += call.isCertain() ? 1 : 0;
    }
    // If times are equal, calls sort before returns. An operation that starts exactly when another
    // returns therefore counts as concurrent with it.
    nodes.sort(
        Comparator.comparingLong(Node::atNanos).thenComparingInt(node -> node.isCall ? 0 : 1));
    Node head = new Node(new Judged(EMPTY, Footprint.of(EMPTY.call())), null, searchPruning);
    Node last = head;
    for (Node node : nodes) {
      last.next = node;
      node.previous = last;
      last = node;
    }
    return new OrderSearch(head, certain, searchPruning);
  }

  /**
   * Runs the search. Call it only once.
   *
   * @param stepsMax the number of steps after which the search gives up
   */
  Verdict run(long stepsMax) {
    if (missing == 0) {
      return Verdict.OK;
    }
    stack.add(new Frame(KeyState.EMPTY, candidates()));
    while (!stack.isEmpty()) {
      Frame frame = stack.getLast();
      if (frame.choice >= 0) {
        takeBack(frame.node());
      }
      if (!advance(frame)) {
        stack.removeLast();
      } else if (steps > stepsMax) {
        return Verdict.UNDECIDED;
      } else {
        take(frame.node());
        if (missing == 0) {
          return Verdict.OK;
        }
        stack.add(new Frame(frame.choices.get(frame.choice), candidates()));
      }
    }
    return Verdict.VIOLATION;
  }

  /**
   * Returns the operations that may take effect next. An operation must wait if another pending
   * operation had already returned when it was called.
   *
   * <p>Operations that certainly took effect are tried first, writes before reads. Revisions never
   * decrease, so only those with the lowest revision qualify. Operations with an unknown outcome
   * are tried last, latest call first. They are tried only if they affect a later operation and an
   * unused revision is available.
   */
  private Candidates candidates() {
    List<Node> certain = new ArrayList<>();
    List<Node> unknown = new ArrayList<>();
    long lowest = Long.MAX_VALUE;
    for (Node node = head.next; node != null && node.isCall; node = node.next) {
      if (!node.isCertain()) {
        unknown.add(node);
      } else if (node.revision <= lowest) {
        if (node.revision < lowest) {
          certain.clear();
          lowest = node.revision;
        }
        certain.add(node);
      }
    }
    certain.sort(Comparator.comparing(node -> !node.changes));
    int count = certain.size();
    if (guessed < searchPruning.countFree(lowest)) {
      certain.addAll(relevant(certain, unknown.reversed()));
    }
    return new Candidates(certain, count, lowest);
  }

  /**
   * Returns the operations in {@code unknown} that directly or indirectly affect an operation in
   * {@code next}. The remaining operations can take effect later.
   */
  private static List<Node> relevant(List<Node> next, List<Node> unknown) {
    List<Node> mattering = new ArrayList<>(next);
    List<Node> rest = new ArrayList<>(unknown);
    for (int i = 0; i < mattering.size() && !rest.isEmpty(); i++) {
      Footprint later = mattering.get(i).footprint;
      rest.removeIf(node -> node.footprint.mattersTo(later) && mattering.add(node));
    }
    return unknown.stream().filter(node -> !rest.contains(node)).toList();
  }

  /** Advances the frame to its next unvisited choice. Returns false if there is none. */
  private boolean advance(Frame frame) {
    while (true) {
      if (frame.choice + 1 < frame.choices.size()) {
        frame.choice++;
      } else {
        frame.choice = -1;
        frame.choices = List.of();
        if (++frame.candidate == frame.candidates.size()) {
          return false;
        }
        if (frame.candidate == frame.certain) {
          orderUnknownByUse(frame);
        }
        frame.choices = after(frame.before, frame.node(), frame.lowest);
        continue;
      }
      KeyState after = frame.choices.get(frame.choice);
      // Skip an operation if its outcome is unknown and it would change nothing.
      boolean idle = !frame.node().isCertain() && after.holdsTheSame(frame.before);
      if (!idle && seen.add(new Memo(done + frame.node().print, after.print()))) {
        return true;
      }
    }
  }

  private List<KeyState> after(KeyState before, Node node, long lowest) {
    steps++;
    KeyState.When when = new KeyState.When(node.revision, node.knownBefore, lowest);
    return before.after(node.operation, when, searchPruning);
  }

  /**
   * Reorders the operations whose outcome is unknown, so that the useful ones are tried first. An
   * operation is useful if a completed operation can take effect directly after it.
   */
  private void orderUnknownByUse(Frame frame) {
    List<Node> certain = frame.candidates.subList(0, frame.certain);
    List<Node> unknown = frame.candidates.subList(frame.certain, frame.candidates.size());
    List<Node> helping = new ArrayList<>();
    for (Node node : unknown) {
      for (KeyState state : after(frame.before, node, frame.lowest)) {
        if (certain.stream().anyMatch(next -> !after(state, next, frame.lowest).isEmpty())) {
          helping.add(node);
          break;
        }
      }
    }
    unknown.sort(Comparator.comparing(node -> !helping.contains(node)));
  }

  private void take(Node node) {
    done += node.print;
    node.remove();
    if (node.returns != null) {
      node.returns.remove();
    }
    if (node.isCertain()) {
      missing--;
    } else {
      guessed++;
    }
  }

  private void takeBack(Node node) {
    done -= node.print;
    if (node.isCertain()) {
      missing++;
    } else {
      guessed--;
    }
    if (node.returns != null) {
      node.returns.putBack();
    }
    node.putBack();
  }

  /** The call or the return of an operation, in a list ordered by time. */
  private static final class Node {
    final Operation operation;
    final @Nullable Node returns;
    final boolean isCall;
    final Footprint footprint;

    /** A hash of the operation. The sum of such hashes identifies a set of operations. */
    final long print;

    /**
     * The operation's revision, taken from its response or derived from other responses; 0 if
     * unknown.
     */
    final long revision;

    /**
     * An exclusive lower bound for the operation's revision. The bound applies only if the
     * operation changes data.
     */
    final long knownBefore;

    final boolean changes;
    @Nullable Node previous;
    @Nullable Node next;

    /** Creates the node for an operation's return. This node only marks the return time. */
    Node(Judged one) {
      this.operation = one.operation();
      this.isCall = false;
      this.returns = null;
      this.footprint = one.footprint();
      this.knownBefore = 0;
      this.print = 0;
      this.revision = 0;
      this.changes = false;
    }

    /** Creates the node for an operation's call. */
    Node(Judged one, @Nullable Node returns, SearchPruning searchPruning) {
      this.operation = one.operation();
      long pinned = searchPruning.pinned(operation);
      this.isCall = true;
      this.returns = returns;
      this.footprint = one.footprint();
      this.knownBefore = searchPruning.knownBefore(operation);
      this.print = KeyState.mix(operation.number());
      this.revision = pinned != 0 ? pinned : OrderedCheck.revisionOf(operation);
      this.changes =
          pinned != 0
              || (operation.outcome() instanceof Outcome.Ok(Object response)
                  && SearchPruning.changes(response));
    }

    /** Whether the operation certainly took effect. */
    boolean isCertain() {
      return returns != null || revision != 0;
    }

    long atNanos() {
      return isCall ? operation.calledNanos() : operation.returnedNanos();
    }

    void remove() {
      if (previous != null) {
        previous.next = next;
      }
      if (next != null) {
        next.previous = previous;
      }
    }

    void putBack() {
      if (previous != null) {
        previous.next = this;
      }
      if (next != null) {
        next.previous = this;
      }
    }
  }

  /**
   * Identifies a point in the search by two hashes: one of the operations applied so far, and one
   * of the resulting state.
   */
  private record Memo(long done, long state) {
    @Override
    public int hashCode() {
      return Long.hashCode(done ^ state);
    }
  }

  /**
   * The operations that may take effect next.
   *
   * @param nodes the operations, beginning with those that certainly took effect
   * @param certain how many of them certainly took effect
   * @param lowest the common revision of the first {@code certain} operations. It is also the
   *     highest revision that the other candidates may have
   */
  private record Candidates(List<Node> nodes, int certain, long lowest) {}

  /** A frame on the search stack: a state, and the choices that have been tried from that state. */
  private static final class Frame {
    final KeyState before;
    final List<Node> candidates;
    final int certain;
    final long lowest;
    int candidate = -1;
    List<KeyState> choices = List.of();
    int choice = -1;

    Frame(KeyState before, Candidates candidates) {
      this.before = before;
      this.candidates = candidates.nodes();
      this.certain = candidates.certain();
      this.lowest = candidates.lowest();
    }

    Node node() {
      return candidates.get(candidate);
    }
  }
}
