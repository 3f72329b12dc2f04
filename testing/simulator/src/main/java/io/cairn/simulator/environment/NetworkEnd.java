// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.simulator.environment.SimulatedNetwork.Wire;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.virtualtime.PeerEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint of one process on a {@link SimulatedNetwork}. It holds the connections, the known
 * peers and the receivers. The endpoint reconnects as long as the process runs; the network decides
 * which messages arrive.
 */
@OnLane("simulation")
public final class NetworkEnd extends PeerEndpoint implements MemberNetwork {
  /** The maximum number of messages in flight from one member to another. */
  private static final int UNDER_WAY_MAX = 4096;

  /** The interval between connection attempts. */
  private static final long REDIAL_NANOS = 60_000_000;

  /** One direction of a connection between two processes. */
  private static final class Connection {
    final NetworkEnd to;
    final long sinceNanos;
    final Map<PeerNetwork.Channel, Long> lastArrival = new EnumMap<>(PeerNetwork.Channel.class);
    final List<CompletableFuture<Bytes>> requests = new ArrayList<>();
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

    /** The process of the last connection, until its exit has been reported. */
    @Nullable NetworkEnd last;

    boolean dialing;
    boolean lossReported;
    long heardIncarnation = -1;
    long heardBoot = -1;
    @Nullable Rejection rejection;

    /** The URLs in the member list. */
    List<String> urls = List.of();

    /** The URL from which the peer has called. */
    String advertised = "";
  }

  private final SimulatedNetwork network;
  private final String url;
  private final MemberLife life;
  private final Map<Long, Peer> peers = new TreeMap<>();
  private final Set<Long> refusedBy = new TreeSet<>();
  private final Set<Long> ignoredRefusals = new TreeSet<>();
  private @Nullable Bytes earlyDescription;
  private UnaryOperator<Bytes> descriptionFilter = UnaryOperator.identity();
  private Runnable onRemoval = () -> {};

  /** The number of the machine, which selects the links. */
  long host;

  /** The member's cluster, or 0 before the start. */
  private long cluster;

  NetworkEnd(SimulatedNetwork network, long host, String url, MemberLife life) {
    this.network = network;
    this.host = host;
    this.url = url;
    this.life = life;
  }

  /** Makes this endpoint use the links of another number. */
  public void renumber(long number) {
    host = number;
  }

  @Override
  public List<InetSocketAddress> bindSecured(List<ListenAddress> addresses) {
    return List.of();
  }

  @Override
  public void expectCertificatesFor(String name) {}

  @Override
  public void describeUntilStart(Bytes early) {
    earlyDescription = early;
  }

  @Override
  public void start(long clusterId, long memberId, long itsIncarnation, long itsBoot) {
    cluster = clusterId;
    identify(memberId, itsIncarnation, itsBoot);
  }

  @Override
  public void stop() {
    cluster = 0;
  }

  private boolean runs() {
    return cluster != 0 && life.isAlive();
  }

  @Override
  public void reach(long other, List<String> urls) {
    forgotten.remove(other);
    Peer peer = peers.computeIfAbsent(other, _ -> new Peer());
    peer.urls = urls;
    if (peer.connection == null) {
      dial(other, peer, network.rng.below(1000) * 1000L);
    }
  }

  @Override
  public void forget(long other) {
    forgotten.add(other);
    lose(to -> to.self == other);
    peers.remove(other);
    // The removed member notices that its own connection has been closed too.
    network.listeners.values().stream()
        .filter(end -> end.self == other)
        .forEach(end -> network.queue.after(REDIAL_NANOS, "reset", () -> end.lose(this::equals)));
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
    NetworkEnd target =
        Stream.concat(peer.urls.stream(), Stream.of(peer.advertised))
            .map(network.listeners::get)
            .filter(end -> end != null && end.runs() && end.cluster == cluster && end.self == other)
            .findFirst()
            .orElse(null);
    if (target == null) {
      tellIfGone(other, peer);
    }
    if (target == null
        || !network.wireOf(host, target.host).open()
        || !network.wireOf(target.host, host).open()) {
      dial(other, peer, REDIAL_NANOS / 2 + network.rng.below((int) REDIAL_NANOS));
      return;
    }
    Rejection refusal = target.rejects(this);
    if (refusal != null) {
      hearRefusal(target, peer, refusal);
      dial(other, peer, 10 * REDIAL_NANOS);
      return;
    }
    if (rejects(target) != null) {
      target.callBack(this);
      dial(other, peer, 10 * REDIAL_NANOS);
      return;
    }
    peer.rejection = null;
    peer.lossReported = false;
    peer.last = target;
    peer.connection = new Connection(target, network.queue.now());
    target.hear(this);
    if (target.rejects(this) == null) {
      peer.heardIncarnation = target.incarnation;
      peer.heardBoot = target.boot;
    }
    Watcher observer = watcher;
    if (observer != null) {
      life.enter(() -> observer.connected(other, target.incarnation, target.boot));
    }
  }

  /** A machine that can be reached refuses the connections to a process that has died. */
  private void tellIfGone(long other, Peer peer) {
    NetworkEnd last = peer.last;
    Watcher observer = watcher;
    if (last != null
        && observer != null
        && !last.life.isAlive()
        && network.wireOf(host, last.host).open()
        && network.wireOf(last.host, host).open()) {
      peer.last = null;
      life.enter(() -> observer.gone(other));
    }
  }

  private void hearRefusal(NetworkEnd by, Peer peer, Rejection refusal) {
    Watcher observer = watcher;
    if (!refusal.equals(peer.rejection) && observer != null) {
      peer.rejection = refusal;
      life.enter(() -> {
        if (refusal.refusal() == Refusal.UNWELCOME) {
          refusedBy.add(by.self);
        } else if (refusal.refusal() == Refusal.REMOVED) {
          onRemoval.run();
        }
        observer.refused(by.self, refusal.refusal(), refusal.reason());
      });
    }
  }

  /** Runs {@code action} whenever this process learns that a peer refuses it as removed. */
  public void whenRefusedAsRemoved(Runnable action) {
    onRemoval = action;
  }

  /**
   * Whether this process has sent a consensus message after it learned that {@code other} refuses
   * its data directory.
   */
  public boolean hasIgnoredRefusalBy(long other) {
    return ignoredRefusals.contains(other);
  }

  /**
   * Called when {@code caller} has connected and then disconnected. If the caller is an unknown
   * member, this endpoint connects back to find out whether the caller refuses its connections, and
   * why.
   */
  private void callBack(NetworkEnd caller) {
    if (peers.containsKey(caller.self) || rejects(caller) != null) {
      return;
    }
    network.queue.after(
        network.rng.below(1000) * 1000L,
        "call back",
        () -> {
          Rejection refusal = caller.rejects(this);
          if (refusal != null
              && life.isAlive()
              && caller.life.isAlive()
              && network.wireOf(host, caller.host).open()) {
            hearRefusal(caller, new Peer(), refusal);
          }
        });
  }

  /**
   * Called when another process has connected. This endpoint responds whether or not it knows the
   * connecting member.
   */
  private void hear(NetworkEnd from) {
    Peer peer = peers.computeIfAbsent(from.self, _ -> new Peer());
    peer.advertised = from.url;
    if (peer.heardBoot != from.boot || peer.heardIncarnation != from.incarnation) {
      peer.heardBoot = from.boot;
      peer.heardIncarnation = from.incarnation;
      Watcher observer = watcher;
      if (observer != null) {
        life.enter(() -> observer.connected(from.self, from.incarnation, from.boot));
      }
    }
    if (peer.connection == null) {
      dial(from.self, peer, network.rng.below(1000) * 1000L);
    }
  }

  /** Closes the connections to the selected endpoints, reports the losses and reconnects. */
  void lose(Predicate<NetworkEnd> selected) {
    peers.forEach((other, peer) -> {
      if (peer.connection != null && selected.test(peer.connection.to)) {
        peer.connection.open = false;
        peer.connection.requests.forEach(this::disconnect);
        peer.connection = null;
        network.counters.broken++;
        tellLost(other, peer);
        dial(other, peer, network.rng.below((int) REDIAL_NANOS));
      }
    });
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
    if (channel == Channel.CONSENSUS) {
      ignoredRefusals.addAll(refusedBy);
    }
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
    Wire wire = network.wireOf(host, connection.to.host);
    if (!wire.open()
        || (wire.lossPerMille() > 0 && network.rng.below(1000) < wire.lossPerMille())) {
      network.counters.lost++;
      return;
    }
    network.carry(
        host,
        connection.to.host,
        channel,
        new Bottleneck.Transfer(
            message.length(),
            () -> connection.open,
            () -> connection.to.receiving(self, channel),
            () -> depart(connection, channel, message, wire)));
  }

  private void receiving(long from, Channel channel) {
    Watcher observer = watcher;
    if (observer != null && channel == Channel.CONSENSUS && life.isAlive()) {
      life.enter(() -> observer.receiving(from));
    }
  }

  private void depart(Connection connection, Channel channel, Bytes message, Wire wire) {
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
            NetworkEnd next = network.listeners.getOrDefault(target.url, target);
            target = next.cluster == cluster && next.self == target.self ? next : target;
          } else if (!connection.open) {
            network.counters.lost++;
            return;
          }
          target.take(self, channel, message);
        });
  }

  private void take(long from, Channel channel, Bytes message) {
    Receiver receiver = receivers.get(channel);
    if (receiver != null && life.isAlive() && !forgotten.contains(from)) {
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
    if (connection == null) {
      disconnect(result);
      return result;
    }
    connection.requests.removeIf(CompletableFuture::isDone);
    connection.requests.add(result);
    if (!network.passes(host, connection.to.host)) {
      return result;
    }
    travel(
        connection.to,
        request,
        "request",
        () -> {
          NetworkEnd target = connection.to;
          Responder responding = target.responder;
          if (responding == null || !connection.open || !target.life.isAlive()) {
            return;
          }
          target.life.enter(() ->
              responding
                  .respond(self, request)
                  .whenComplete(
                      (response, failure) -> target.sendResponse(this, result, response, failure)));
        });
    return result;
  }

  /** Runs {@code arrival} when a request or a response has reached {@code to}. */
  private void travel(NetworkEnd to, Bytes message, String name, Runnable arrival) {
    Runnable departure =
        () -> network.queue.after(network.delay(network.wireOf(host, to.host)), name, arrival);
    network.carry(
        host,
        to.host,
        Channel.KERNEL,
        new Bottleneck.Transfer(message.length(), () -> true, () -> {}, departure));
  }

  private void disconnect(CompletableFuture<Bytes> request) {
    network.queue.after(
        REDIAL_NANOS,
        "request fails",
        () -> life.enter(() -> request.completeExceptionally(new IOException("no connection"))));
  }

  private void sendResponse(
      NetworkEnd asker,
      CompletableFuture<Bytes> result,
      @Nullable Bytes response,
      @Nullable Throwable failure) {
    if (!life.isAlive() || !network.passes(host, asker.host)) {
      return;
    }
    travel(
        asker,
        response == null ? Bytes.EMPTY : response,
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
  public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
    return call(url, timeoutNanos, NetworkEnd::describeCluster).thenApply(descriptionFilter);
  }

  /** Passes the descriptions that this process asks for through {@code filter}. */
  public void filterDescriptions(UnaryOperator<Bytes> filter) {
    descriptionFilter = filter;
  }

  private CompletionStage<Bytes> describeCluster() {
    Bytes known = runs() && description != null ? description.get() : earlyDescription;
    return known == null
        ? CompletableFuture.failedStage(new IOException("the member is starting"))
        : CompletableFuture.completedStage(known);
  }

  @Override
  public CompletionStage<Bytes> askToJoin(String url, Bytes request, long timeoutNanos) {
    return call(
        url,
        timeoutNanos,
        other ->
            other.joinResponder == null || !other.runs()
                ? new CompletableFuture<>()
                : other.joinResponder.respond(this.url::equals, false, request));
  }

  /**
   * Sends a request to the process at {@code url}. The request needs no established peer
   * connection.
   */
  private CompletionStage<Bytes> call(
      String url, long timeoutNanos, Function<NetworkEnd, CompletionStage<Bytes>> serve) {
    CompletableFuture<Bytes> result = new CompletableFuture<>();
    network.queue.after(timeoutNanos, "ask timeout", () -> life.enter(() -> fail(result, 0)));
    NetworkEnd other = network.listeners.get(url);
    if (other != null && other.life.isAlive() && network.passes(host, other.host)) {
      network.queue.after(
          network.delay(network.wireOf(host, other.host)),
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
