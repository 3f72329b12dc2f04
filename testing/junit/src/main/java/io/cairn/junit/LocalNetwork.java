// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The in-process network between the members of a store. All running members are connected to each
 * other, unless the test has {@linkplain #separate separated} them.
 */
@ThreadSafe
final class LocalNetwork {
  /** The maximum number of messages in flight from one member to another; further ones are lost. */
  private static final int IN_FLIGHT_MAX = 4096;

  // Guarded by this. The lock is also held while connections are opened or closed.
  private final Map<Long, Endpoint> endpoints = new TreeMap<>();
  private Set<Long> separated = Set.of();

  /**
   * Partitions the network between {@code members} and all other members. This partition replaces
   * any earlier partition.
   */
  synchronized void separate(Set<Long> members) {
    separated = Set.copyOf(members);
    for (Endpoint one : endpoints.values()) {
      for (Endpoint other : endpoints.values()) {
        if (isCut(one, other)) {
          one.lose(other);
        }
      }
    }
    connectAll();
  }

  /** Whether messages can pass between two running members. */
  synchronized boolean passes(long one, long other) {
    return separated.contains(one) == separated.contains(other);
  }

  private boolean isCut(Endpoint one, Endpoint other) {
    return !passes(one.self, other.self);
  }

  private void connectAll() {
    for (Endpoint one : endpoints.values()) {
      for (Endpoint other : endpoints.values()) {
        if (one.self < other.self) {
          connect(one, other);
        }
      }
    }
  }

  private void connect(Endpoint one, Endpoint other) {
    if (isCut(one, other) || one.links.containsKey(other.self)) {
      return;
    }
    PeerNetwork.@Nullable Refusal ofOne = one.refusalOf(other);
    PeerNetwork.@Nullable Refusal ofOther = other.refusalOf(one);
    if (ofOther != null) {
      one.report(watcher -> watcher.refused(other.self, ofOther));
    }
    if (ofOne != null) {
      other.report(watcher -> watcher.refused(one.self, ofOne));
    }
    if (ofOne == null && ofOther == null) {
      // Notify both members of the connection before the first message can arrive.
      one.report(watcher -> watcher.connected(other.self, other.incarnation, other.boot));
      other.report(watcher -> watcher.connected(one.self, one.incarnation, one.boot));
      one.links.put(other.self, new Link(other));
      other.links.put(one.self, new Link(one));
    }
  }

  /** One direction of a connection. */
  private static final class Link {
    private final Endpoint to;
    private final long sinceNanos = System.nanoTime();
    private final AtomicInteger inFlight = new AtomicInteger();
    // Written under the network's lock, read by the lanes of both members.
    private volatile boolean broken;

    private Link(Endpoint to) {
      this.to = to;
    }
  }

  /** Creates an endpoint for one run of a member. The endpoint is not started yet. */
  Endpoint endpoint(Scheduler scheduler) {
    return new Endpoint(scheduler);
  }

  /** A member's network endpoint, which lasts until the member stops. */
  final class Endpoint implements MemberNetwork {
    private final Scheduler scheduler;
    private final Lane lane;
    private final Map<Long, Link> links = new ConcurrentHashMap<>();
    private final Set<Long> forgotten = ConcurrentHashMap.newKeySet();

    // The receivers are registered before start(), which makes them visible to other threads.
    private final Map<Channel, Receiver> receivers = new EnumMap<>(Channel.class);
    private @Nullable Responder responder;
    private @Nullable Watcher watcher;
    private Gate gate = (_, _, _) -> null;
    private Supplier<Bytes> evidence = () -> Bytes.EMPTY;

    // Set by start(), before any other member can see this endpoint.
    private long self;
    private long incarnation;
    private long boot;

    private Endpoint(Scheduler scheduler) {
      this.scheduler = scheduler;
      this.lane = scheduler.lane("network");
    }

    @Override
    public List<InetSocketAddress> bindSecured(List<ListenAddress> addresses) {
      return List.of();
    }

    @Override
    public void expectCertificatesFor(String name) {
      // This network has no certificates.
    }

    @Override
    public void start(long clusterId, long memberId, long incarnation, long boot) {
      synchronized (LocalNetwork.this) {
        this.self = memberId;
        this.incarnation = incarnation;
        this.boot = boot;
        endpoints.put(self, this);
        connectAll();
      }
    }

    /** Disconnects this member, as if its process had exited. */
    @Override
    public void stop() {
      synchronized (LocalNetwork.this) {
        if (endpoints.remove(self, this)) {
          endpoints.values().forEach(other -> other.lose(this));
          links.values().forEach(link -> link.broken = true);
          links.clear();
        }
      }
    }

    private PeerNetwork.@Nullable Refusal refusalOf(Endpoint other) {
      if (forgotten.contains(other.self)) {
        return PeerNetwork.Refusal.REMOVED;
      }
      return gate.refuses(other.self, other.incarnation, other.boot, other.evidence.get()) == null
          ? null
          : PeerNetwork.Refusal.UNWELCOME;
    }

    private void lose(Endpoint other) {
      Link link = links.remove(other.self);
      if (link != null) {
        link.broken = true;
        report(observer -> observer.lost(other.self));
      }
    }

    /** Passes a connection event to the member's watcher, if it has one. */
    private void report(Consumer<Watcher> event) {
      Watcher observer = watcher;
      if (observer != null) {
        lane.execute(() -> event.accept(observer));
      }
    }

    @Override
    public void send(long member, Channel channel, Bytes message) {
      Link link = links.get(member);
      if (link == null || link.inFlight.get() >= IN_FLIGHT_MAX) {
        return;
      }
      link.inFlight.incrementAndGet();
      link.to.lane.execute(() -> {
        link.inFlight.decrementAndGet();
        Receiver receiver = link.to.receivers.get(channel);
        if (receiver != null && !link.broken) {
          receiver.received(self, message);
        }
      });
    }

    @Override
    public CompletionStage<Bytes> request(long member, Bytes request, long timeoutNanos) {
      CompletableFuture<Bytes> result = new CompletableFuture<>();
      Link link = links.get(member);
      Responder other = link == null ? null : link.to.responder;
      if (link == null || other == null) {
        return CompletableFuture.failedStage(
            new IOException("there is no connection to member " + Long.toHexString(member)));
      }
      Scheduler.Cancellable timeout =
          scheduler.after(
              timeoutNanos,
              lane,
              () -> result.completeExceptionally(new TimeoutException("the request timed out")));
      link.to.lane.execute(() ->
          other
              .respond(self, request)
              .whenComplete((response, failure) ->
                  lane.execute(() -> {
                    timeout.cancel();
                    if (link.broken) {
                      result.completeExceptionally(new IOException("the connection was lost"));
                    } else if (failure != null) {
                      result.completeExceptionally(failure);
                    } else {
                      result.complete(response);
                    }
                  })));
      return result.minimalCompletionStage();
    }

    @Override
    public void reach(long member, List<String> urls) {
      // There is nothing to do, because running members are connected automatically.
    }

    @Override
    public void forget(long member) {
      forgotten.add(member);
      synchronized (LocalNetwork.this) {
        Endpoint other = endpoints.get(member);
        if (other != null && links.containsKey(member)) {
          lose(other);
          other.lose(this);
          other.report(observer -> observer.refused(self, PeerNetwork.Refusal.REMOVED));
        }
      }
    }

    @Override
    public long connectedNanos(long member) {
      Link link = links.get(member);
      return link == null ? DISCONNECTED : System.nanoTime() - link.sinceNanos;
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
    public void watch(Watcher watcher) {
      this.watcher = watcher;
    }

    @Override
    public void present(Supplier<Bytes> presented) {
      evidence = presented;
    }

    @Override
    public void admit(Gate gate) {
      this.gate = gate;
    }

    @Override
    public void describe(Supplier<Bytes> description) {
      // Only joining members request the cluster description, and no member joins a test store.
    }

    @Override
    public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
      return CompletableFuture.failedStage(
          new IOException("a test store cannot contact '" + url + "'"));
    }
  }
}
