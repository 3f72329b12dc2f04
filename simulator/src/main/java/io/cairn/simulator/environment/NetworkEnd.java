// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.simulator.environment.SimulatedNetwork.Wire;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint of one process on a {@link SimulatedNetwork}. It holds the connections, the known
 * peers and the receivers. The endpoint reconnects as long as the process runs; the network decides
 * which messages arrive.
 */
@OnLane("simulation")
final class NetworkEnd implements PeerNetwork {
  /** The maximum number of messages in flight from one member to another. */
  private static final int UNDER_WAY_MAX = 4096;

  /** The interval between connection attempts. */
  private static final long REDIAL_NANOS = 60_000_000;

  /** One direction of a connection between two processes. */
  private static final class Connection {
    final NetworkEnd to;
    final long sinceNanos;
    final Map<PeerNetwork.Channel, Long> lastArrival = new EnumMap<>(PeerNetwork.Channel.class);
    boolean open = true;
    int inFlight;

    Connection(NetworkEnd to, long sinceNanos) {
      this.to = to;
      this.sinceNanos = sinceNanos;
    }
  }

  /** The state that an endpoint keeps about one peer. */
  private static final class Peer {
    @Nullable Connection connection;
    boolean dialing;
    boolean lossReported;
    long heardIncarnation = -1;
    long heardBoot = -1;
    PeerNetwork.@Nullable Refusal refusal;
  }

  private final SimulatedNetwork network;
  private final long member;
  private final long incarnation;
  private final long boot;
  private final MemberLife life;
  private final Map<Long, Peer> peers = new TreeMap<>();
  private final Map<Long, Boolean> forgotten = new TreeMap<>();
  private final Map<Channel, Receiver> receivers = new EnumMap<>(Channel.class);
  private @Nullable Responder responder;
  private @Nullable Watcher watcher;
  private Gate gate = (_, _, _) -> null;
  private Supplier<Bytes> evidence = () -> Bytes.EMPTY;
  private @Nullable Supplier<Bytes> description;
  private @Nullable JoinResponder joinResponder;
  private String certifiedUrl = "";

  NetworkEnd(SimulatedNetwork network, long member, long incarnation, long boot, MemberLife life) {
    this.network = network;
    this.member = member;
    this.incarnation = incarnation;
    this.boot = boot;
    this.life = life;
  }

  @Override
  public void reach(long other, List<String> urls) {
    // A newly added member may not have started yet, so register its addresses on its behalf.
    urls.forEach(url -> network.listeners.putIfAbsent(url, other));
    if (other == member) {
      return;
    }
    forgotten.remove(other);
    Peer peer = peers.computeIfAbsent(other, _ -> new Peer());
    if (peer.connection == null) {
      dial(other, peer, network.rng.below(1000) * 1000L);
    }
  }

  @Override
  public void forget(long other) {
    forgotten.put(other, true);
    lose(other, null);
    peers.remove(other);
  }

  private void dial(long other, Peer peer, long afterNanos) {
    if (!peer.dialing) {
      peer.dialing = true;
      network.queue.after(
          afterNanos,
          "dial",
          () -> {
            peer.dialing = false;
            if (life.isAlive() && peers.get(other) == peer && peer.connection == null) {
              connect(other, peer);
            }
          });
    }
  }

  private void connect(long other, Peer peer) {
    NetworkEnd target = network.ends.get(other);
    boolean there =
        target != null
            && target.life.isAlive()
            && network.wireOf(member, other).open()
            && network.wireOf(other, member).open();
    if (!there || target == null) {
      dial(other, peer, REDIAL_NANOS / 2 + network.rng.below((int) REDIAL_NANOS));
      return;
    }
    Refusal refusal = target.refuses(this);
    if (refusal != null) {
      hearRefusal(target, peer, refusal);
      dial(other, peer, 10 * REDIAL_NANOS);
      return;
    }
    if (refusalOf(target) != null) {
      target.callBack(this);
      dial(other, peer, 10 * REDIAL_NANOS);
      return;
    }
    peer.refusal = null;
    peer.lossReported = false;
    peer.connection = new Connection(target, network.queue.now());
    target.hear(this);
    if (target.refusalOf(this) == null) {
      peer.heardIncarnation = target.incarnation;
      peer.heardBoot = target.boot;
    }
    Watcher observer = watcher;
    if (observer != null) {
      life.enter(() -> observer.connected(other, target.incarnation, target.boot));
    }
  }

  private @Nullable String refusalOf(NetworkEnd other) {
    return gate.refuses(other.member, other.incarnation, other.boot, other.evidence.get());
  }

  private @Nullable Refusal refuses(NetworkEnd caller) {
    return forgotten.containsKey(caller.member)
        ? Refusal.REMOVED
        : refusalOf(caller) != null ? Refusal.UNWELCOME : null;
  }

  private void hearRefusal(NetworkEnd by, Peer peer, Refusal refusal) {
    Watcher observer = watcher;
    if (peer.refusal != refusal && observer != null) {
      peer.refusal = refusal;
      life.enter(() -> observer.refused(by.member, refusal));
    }
  }

  /**
   * Called when {@code caller} has connected and then disconnected. If the caller is an unknown
   * member, this endpoint connects back to find out whether the caller refuses its connections, and
   * why.
   */
  private void callBack(NetworkEnd caller) {
    if (peers.containsKey(caller.member) || refuses(caller) != null) {
      return;
    }
    network.queue.after(
        network.rng.below(1000) * 1000L,
        "call back",
        () -> {
          Refusal refusal = caller.refuses(this);
          if (refusal != null
              && life.isAlive()
              && caller.life.isAlive()
              && network.wireOf(member, caller.member).open()) {
            hearRefusal(caller, new Peer(), refusal);
          }
        });
  }

  /**
   * Called when another process has connected. This endpoint responds whether or not it knows the
   * connecting member.
   */
  private void hear(NetworkEnd from) {
    Peer peer = peers.computeIfAbsent(from.member, _ -> new Peer());
    if (peer.heardBoot != from.boot || peer.heardIncarnation != from.incarnation) {
      peer.heardBoot = from.boot;
      peer.heardIncarnation = from.incarnation;
      Watcher observer = watcher;
      if (observer != null) {
        life.enter(() -> observer.connected(from.member, from.incarnation, from.boot));
      }
    }
    if (peer.connection == null) {
      dial(from.member, peer, network.rng.below(1000) * 1000L);
    }
  }

  /** Whether this endpoint knows a member, from the configuration or from a connection. */
  boolean knows(long other) {
    return peers.containsKey(other);
  }

  /**
   * Closes the connection to member {@code other}, reports the loss and reconnects. If {@code
   * ofLife} is given and is not the connection's remote endpoint, this method does nothing.
   */
  void lose(long other, @Nullable NetworkEnd ofLife) {
    Peer peer = peers.get(other);
    if (peer == null || peer.connection == null) {
      return;
    }
    if (ofLife != null && peer.connection.to != ofLife) {
      return;
    }
    peer.connection.open = false;
    peer.connection = null;
    network.counters.broken++;
    tellLost(other, peer);
    dial(other, peer, network.rng.below((int) REDIAL_NANOS));
  }

  private void tellLost(long other, Peer peer) {
    Watcher observer = watcher;
    if (!peer.lossReported && observer != null) {
      peer.lossReported = true;
      // Notify the observer asynchronously, because it must not be called from within send().
      network.queue.after(1000, "lost", () -> life.enter(() -> observer.lost(other)));
    }
  }

  @Override
  public long connectedNanos(long other) {
    Peer peer = peers.get(other);
    return peer == null || peer.connection == null
        ? DISCONNECTED
        : network.queue.now() - peer.connection.sinceNanos;
  }

  @Override
  public void send(long other, Channel channel, Bytes message) {
    if (!life.isAlive()) {
      return;
    }
    network.counters.sent++;
    Peer peer = peers.get(other);
    Connection connection = peer == null ? null : peer.connection;
    if (peer == null || connection == null) {
      network.counters.dropped++;
      return;
    }
    if (connection.inFlight >= UNDER_WAY_MAX) {
      network.counters.dropped++;
      tellLost(other, peer);
      return;
    }
    Wire wire = network.wireOf(member, other);
    if (!wire.open()
        || (wire.lossPerMille() > 0 && network.rng.below(1000) < wire.lossPerMille())) {
      network.counters.lost++;
      return;
    }
    boolean wild = channel == Channel.CONSENSUS && wire.wild() > 0;
    long arrival = network.queue.now() + network.delay(wire);
    if (wild && network.rng.below(1000) < wire.wild()) {
      network.counters.overtaken++;
      arrival += network.delay(wire) * 3;
    } else {
      arrival = connection.lastArrival.merge(channel, arrival, Math::max);
    }
    arrive(connection, channel, message, arrival, false);
    if (wild && network.rng.below(1000) < wire.wild()) {
      network.counters.repeated++;
      // The duplicate may arrive much later. By then, the connection and both members may be in a
      // different state.
      long again = arrival + network.delay(wire) * (network.rng.below(20) == 0 ? 1000 : 2);
      arrive(connection, channel, message, again, true);
    }
  }

  private void arrive(
      Connection connection, Channel channel, Bytes message, long at, boolean late) {
    connection.inFlight++;
    network.queue.at(
        at,
        "message",
        () -> {
          connection.inFlight--;
          NetworkEnd target = connection.to;
          boolean wasLate = late && !connection.open;
          if (wasLate) {
            network.counters.late++;
            target = network.ends.getOrDefault(target.member, target);
          } else if (!connection.open) {
            network.counters.lost++;
            return;
          }
          target.take(member, channel, message);
        });
  }

  private void take(long from, Channel channel, Bytes message) {
    Receiver receiver = receivers.get(channel);
    if (receiver != null && life.isAlive() && !forgotten.containsKey(from)) {
      network.queue.fold(message.hashCode());
      life.enter(() -> receiver.received(from, message));
    }
  }

  @Override
  public CompletionStage<Bytes> request(long other, Bytes request, long timeoutNanos) {
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    network.queue.after(
        timeoutNanos, "request timeout", () -> life.enter(() -> fail(result, other)));
    Peer peer = peers.get(other);
    Connection connection = peer == null ? null : peer.connection;
    if (connection == null || !network.passes(member, other)) {
      return result;
    }
    network.queue.after(
        network.delay(network.wireOf(member, other)),
        "request",
        () -> {
          NetworkEnd target = connection.to;
          Responder responding = target.responder;
          if (responding == null || !connection.open || !target.life.isAlive()) {
            return;
          }
          target.life.enter(() ->
              responding
                  .respond(member, request)
                  .whenComplete(
                      (response, failure) -> target.sendResponse(this, result, response, failure)));
        });
    return result;
  }

  private void sendResponse(
      NetworkEnd asker,
      CompletableFuture<Bytes> result,
      @Nullable Bytes response,
      @Nullable Throwable failure) {
    if (!life.isAlive() || !network.passes(member, asker.member)) {
      return;
    }
    network.queue.after(
        network.delay(network.wireOf(member, asker.member)),
        "response",
        () ->
            asker.life.enter(() -> {
              if (response != null) {
                result.complete(response);
              } else {
                result.completeExceptionally(
                    failure == null ? new IllegalStateException("no response") : failure);
              }
            }));
  }

  private static void fail(CompletableFuture<Bytes> result, long other) {
    result.completeExceptionally(new TimeoutException("no response from member " + other));
  }

  @Override
  public void receive(Channel channel, Receiver receiver) {
    receivers.put(channel, receiver);
  }

  @Override
  public void respond(Responder responder) {
    this.responder = responder;
  }

  @Override
  public void watch(Watcher noticing) {
    watcher = noticing;
  }

  @Override
  public void present(Supplier<Bytes> presented) {
    evidence = presented;
  }

  @Override
  public void admit(Gate deciding) {
    gate = deciding;
  }

  @Override
  public void describe(Supplier<Bytes> describing) {
    description = describing;
  }

  @Override
  public void respondToJoins(JoinResponder responding) {
    joinResponder = responding;
  }

  void certifyFor(String url) {
    certifiedUrl = url;
  }

  @Override
  public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
    return call(
        url,
        timeoutNanos,
        other ->
            other.description == null
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(other.description.get()));
  }

  @Override
  public CompletionStage<Bytes> askToJoin(String url, Bytes request, long timeoutNanos) {
    return call(
        url,
        timeoutNanos,
        other ->
            other.joinResponder == null
                ? new CompletableFuture<>()
                : other.joinResponder.respond(certifiedUrl::equals, request));
  }

  /**
   * Sends a request to the process at {@code url}. The request needs no established peer
   * connection.
   */
  private CompletionStage<Bytes> call(
      String url, long timeoutNanos, Function<NetworkEnd, CompletionStage<Bytes>> serve) {
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    network.queue.after(timeoutNanos, "ask timeout", () -> life.enter(() -> fail(result, 0)));
    Long listener = network.listeners.get(url);
    NetworkEnd other = listener == null ? null : network.ends.get(listener);
    if (other != null && other.life.isAlive() && network.passes(member, other.member)) {
      network.queue.after(
          network.delay(network.wireOf(member, other.member)),
          "ask",
          () ->
              other.life.enter(() ->
                  serve
                      .apply(other)
                      .whenComplete((message, failure) ->
                          other.sendResponse(this, result, message, failure))));
    }
    return result;
  }
}
