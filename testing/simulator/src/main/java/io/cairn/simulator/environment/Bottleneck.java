// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A limit on bandwidth that one or more links share. Messages pass it in parts, as over TCP. No
 * part is lost for good, and the messages of one connection keep their order.
 */
@OnLane("simulation")
public final class Bottleneck {
  /** What happens to the traffic that exceeds the bandwidth. */
  public enum Excess {
    /** It waits in one queue, so a small message is as late as a large one. */
    LONG_QUEUE,
    /** It waits at its sender, so the connections take turns, and a quiet one stays quick. */
    SHORT_QUEUE,
    /** As with a short queue, but parts are dropped, and their connection pauses for a while. */
    POLICER
  }

  /** A retransmission takes as long as this many parts. One part in as many is dropped. */
  private static final int PARTS_PER_RETRANSMISSION = 10;

  /**
   * A message on its way.
   *
   * @param isWanted false once its connection has broken
   * @param partPassed runs for each part but the last
   */
  record Transfer(int bytes, BooleanSupplier isWanted, Runnable partPassed, Runnable passed) {}

  private static final class Flow {
    final Deque<Transfer> transfers = new ArrayDeque<>();
    int passedBytes;
  }

  private final SimulatedNetwork network;
  private final Excess excess;
  private final int partBytes;
  private final long partNanos;
  private final Map<Object, Flow> flows = new LinkedHashMap<>();

  /** The flows whose next part may be sent, in the order of their turns. */
  private final Deque<Flow> turns = new ArrayDeque<>();

  private boolean isSending;
  private boolean isLifted;

  /** Creates a limit of {@code partBytes} in each {@code partNanos}. */
  public Bottleneck(SimulatedNetwork network, Excess excess, int partBytes, long partNanos) {
    this.network = network;
    this.excess = excess;
    this.partBytes = partBytes;
    this.partNanos = partNanos;
  }

  void add(Object connection, Transfer transfer) {
    Flow flow =
        flows.computeIfAbsent(excess == Excess.LONG_QUEUE ? this : connection, _ -> new Flow());
    flow.transfers.add(transfer);
    if (flow.transfers.size() == 1) {
      resume(flow);
    }
  }

  /** Ends the limit. All that waits passes at once. */
  void lift() {
    isLifted = true;
    flows.values().forEach(flow -> flow.transfers.forEach(transfer -> transfer.passed().run()));
    flows.clear();
  }

  private void resume(Flow flow) {
    turns.add(flow);
    sendNext();
  }

  private void sendNext() {
    if (isSending || isLifted || turns.isEmpty()) {
      return;
    }
    Flow flow = turns.remove();
    Transfer transfer = flow.transfers.element();
    int left = transfer.isWanted().getAsBoolean() ? transfer.bytes() - flow.passedBytes : 0;
    if (excess == Excess.POLICER
        && (left > partBytes || !turns.isEmpty())
        && network.rng.below(PARTS_PER_RETRANSMISSION) == 0) {
      network.counters.retransmitted++;
      network.queue.after(PARTS_PER_RETRANSMISSION * partNanos, "retransmit", () -> resume(flow));
      sendNext();
      return;
    }
    isSending = true;
    network.queue.after(
        partNanos * Math.min(left, partBytes) / partBytes,
        "part",
        () -> sent(flow, transfer, left <= partBytes));
  }

  private void sent(Flow flow, Transfer transfer, boolean isLast) {
    if (isLifted) {
      return;
    }
    isSending = false;
    flow.passedBytes = isLast ? 0 : flow.passedBytes + partBytes;
    if (isLast) {
      flow.transfers.remove();
    }
    if (!flow.transfers.isEmpty()) {
      turns.add(flow);
    }
    sendNext();
    (isLast ? transfer.passed() : transfer.partPassed()).run();
  }
}
