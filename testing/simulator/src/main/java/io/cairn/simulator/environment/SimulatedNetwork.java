// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.virtualtime.EventQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The connections between members. Each direction between two members has its own properties.
 * Connections are established, break, and are established again. Messages in flight on a broken
 * connection are lost, or arrive late.
 *
 * <p>Messages of one connection and channel arrive in order (N1), unless {@link Wire#wild} enables
 * reordering and duplication. Consensus must tolerate these faults as well.
 */
@OnLane("simulation")
public final class SimulatedNetwork {
  private static final long MILLI = 1_000_000;

  /**
   * The properties of the one-way link from one member to another.
   *
   * @param open whether messages arrive
   * @param delayNanos the mean of the delay, which is distributed exponentially
   * @param lossPerMille how many of a thousand messages are lost
   * @param wild how many of a thousand messages are duplicated; messages are reordered at the same
   *     rate
   * @param distanceNanos a constant delay, in addition to the random one
   */
  public record Wire(
      boolean open, long delayNanos, int lossPerMille, int wild, long distanceNanos) {
    /** A local network without faults. */
    public static final Wire GOOD = new Wire(true, 200_000, 0, 0, 0);

    /** Returns a copy with {@code open} set to {@code nowOpen}. */
    public Wire withOpen(boolean nowOpen) {
      return new Wire(nowOpen, delayNanos, lossPerMille, wild, distanceNanos);
    }

    /** Returns a link without faults whose constant delay is {@code nanos}. */
    public static Wire distant(long nanos) {
      return new Wire(true, GOOD.delayNanos, 0, 0, nanos);
    }
  }

  /** Counts what happens to messages. */
  public static final class Counters {
    long sent;
    long dropped;
    long lost;
    long repeated;
    long overtaken;
    long late;
    long broken;
    long retransmitted;

    /** Returns a map from each counter's name to its value. */
    public Map<String, Long> byName() {
      Map<String, Long> result = new TreeMap<>();
      result.put("messages sent", sent);
      result.put("messages without a connection", dropped);
      result.put("messages lost", lost);
      result.put("messages repeated", repeated);
      result.put("messages overtaken", overtaken);
      result.put("messages late from a broken connection", late);
      result.put("connections broken", broken);
      result.put("parts retransmitted", retransmitted);
      return result;
    }
  }

  // These fields are shared with the endpoints.
  final EventQueue queue;
  final Rng rng;
  final Map<String, NetworkEnd> listeners = new TreeMap<>();
  private final Map<Long, Map<Long, Wire>> wires = new TreeMap<>();
  private final Map<List<Long>, Bottleneck> bottlenecks = new LinkedHashMap<>();
  final Counters counters = new Counters();
  private Wire usual = Wire.GOOD;

  /** Creates a network without members. */
  public SimulatedNetwork(EventQueue queue, Rng rng) {
    this.queue = queue;
    this.rng = rng;
  }

  /** The network's message counters. */
  public Counters counters() {
    return counters;
  }

  /**
   * Returns the URL of the given machine. Initial member 1 runs on machine 1, member 2 on machine
   * 2, and so on.
   */
  public static String urlOf(long number) {
    return "http://m" + number + ":2380";
  }

  /** The inverse of {@link #urlOf}. */
  public static long numberOf(String url) {
    return Long.parseLong(url.substring("http://m".length(), url.lastIndexOf(':')));
  }

  /** Sets the default properties of the links between members. */
  public void usual(Wire wire) {
    usual = wire;
  }

  /**
   * Sets the properties of the one-way link between two members. If the link is cut, its
   * connections break after a delay.
   */
  public void wire(long from, long to, Wire wire) {
    Wire before = wireOf(from, to);
    wires.computeIfAbsent(from, _ -> new TreeMap<>()).put(to, wire);
    if (before.open() && !wire.open()) {
      breakLater(from, to);
      breakLater(to, from);
    }
  }

  /** Makes the one-way link between two members pass through a bottleneck. */
  public void narrow(long from, long to, Bottleneck bottleneck) {
    bottlenecks.put(List.of(from, to), bottleneck);
  }

  /** Resets all links to the default properties. */
  public void heal() {
    wires.clear();
    List<Bottleneck> lifted = List.copyOf(bottlenecks.values());
    bottlenecks.clear();
    lifted.forEach(Bottleneck::lift);
  }

  /** Returns the current properties of the one-way link between two members. */
  public Wire wireOf(long from, long to) {
    Map<Long, Wire> ofSender = wires.isEmpty() ? null : wires.get(from);
    Wire set = ofSender == null ? null : ofSender.get(to);
    return set == null ? usual : set;
  }

  /** Breaks the connections between two members. The members can reconnect. */
  public void breakConnections(long a, long b) {
    breakNow(a, b);
    breakNow(b, a);
  }

  /**
   * Returns the endpoint of a new process on machine {@code host}, which has a certificate for
   * {@code url} and listens there.
   */
  public NetworkEnd attach(long host, String url, MemberLife life) {
    NetworkEnd end = new NetworkEnd(this, host, url, life);
    listeners.put(url, end);
    return end;
  }

  /**
   * Reports the exit of a process. Its peers notice the exit through a connection reset or a
   * timeout.
   */
  public void died(NetworkEnd dead, boolean connectionsReset) {
    for (NetworkEnd other : listeners.values()) {
      long after = connectionsReset ? rng.below(20) * MILLI : (500 + rng.below(2500)) * MILLI;
      queue.after(after, "reset", () -> other.lose(dead::equals));
    }
  }

  private void breakLater(long from, long to) {
    queue.after(
        (100 + rng.below(2000)) * MILLI,
        "break",
        () -> {
          if (!wireOf(from, to).open() || !wireOf(to, from).open()) {
            breakNow(from, to);
          }
        });
  }

  private void breakNow(long from, long to) {
    listeners.values().stream()
        .filter(end -> end.host == from)
        .forEach(end -> end.lose(other -> other.host == to));
  }

  /** Passes a message through the bottleneck of its link, or at once if there is none. */
  void carry(long from, long to, Channel channel, Bottleneck.Transfer transfer) {
    Bottleneck bottleneck = bottlenecks.isEmpty() ? null : bottlenecks.get(List.of(from, to));
    if (bottleneck == null) {
      transfer.passed().run();
    } else {
      bottleneck.add(List.of(from, to, channel), transfer);
    }
  }

  /** Draws a random delay for the next message. */
  long delay(Wire wire) {
    double unit = ((rng.next() >>> 11) + 1) * 0x1p-53;
    return 50_000 + wire.distanceNanos() + (long) (-StrictMath.log(unit) * wire.delayNanos());
  }

  /** Decides whether a message sent now will be delivered. */
  boolean passes(long from, long to) {
    Wire wire = wireOf(from, to);
    return wire.open() && (wire.lossPerMille() == 0 || rng.below(1000) >= wire.lossPerMille());
  }
}
