// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.virtualtime.PeerEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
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
        if (one.isCutFrom(other)) {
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

  private void connectAll() {
    endpoints.values().forEach(one -> endpoints.values().forEach(one::connect));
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
  final class Endpoint extends PeerEndpoint implements MemberNetwork {
    private final Scheduler scheduler;
    private final Lane lane;
    private final Map<Long, Link> links = new ConcurrentHashMap<>();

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
        identify(memberId, incarnation, boot);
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

    private boolean isCutFrom(Endpoint other) {
      return !passes(self, other.self);
    }

    private void connect(Endpoint other) {
      if (self >= other.self || isCutFrom(other) || links.containsKey(other.self)) {
        return;
      }
      boolean isAccepted = isAcceptedBy(other);
      if (other.isAcceptedBy(this) && isAccepted) {
        // Notify both members of the connection before the first message can arrive.
        report(observer -> observer.connected(other.self, other.incarnation, other.boot));
        other.report(observer -> observer.connected(self, incarnation, boot));
        links.put(other.self, new Link(other));
        other.links.put(self, new Link(this));
      }
    }

    private boolean isAcceptedBy(Endpoint other) {
      Rejection rejection = other.rejects(this);
      if (rejection != null) {
        report(observer -> observer.refused(other.self, rejection.refusal(), rejection.reason()));
      }
      return rejection == null;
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
          other.report(
              observer -> observer.refused(self, PeerNetwork.Refusal.REMOVED, removalOf(member)));
        }
      }
    }

    @Override
    public long connectedNanos(long member) {
      Link link = links.get(member);
      return link == null ? DISCONNECTED : System.nanoTime() - link.sinceNanos;
    }

    @Override
    public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
      return CompletableFuture.failedStage(
          new IOException("a test store cannot contact '" + url + "'"));
    }

    @Override
    public void describeUntilStart(Bytes description) {}
  }
}
