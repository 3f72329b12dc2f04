// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.store.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory network. Messages between two members on one channel may be delayed or lost, but are
 * never reordered. Links can be cut. A restarted member does not receive messages that were sent to
 * its previous run.
 */
public final class VirtualNetwork {
  private static final long MILLI = 1_000_000;

  private final @Nullable VirtualTime time;
  private final TreeMap<Long, Endpoint> endpoints = new TreeMap<>();
  private final Set<List<Long>> cut = new HashSet<>();
  private int lossPercent;

  /** Creates a network that delivers nothing. */
  public VirtualNetwork() {
    this.time = null;
  }

  /** Creates a network that delivers messages after a delay in virtual time. */
  public VirtualNetwork(VirtualTime time) {
    this.time = time;
  }

  /** Sets the percentage of messages that are lost. */
  public void lose(int percent) {
    lossPercent = percent;
  }

  /** Cuts or restores the link from one member to another, in that direction. */
  public void cut(long from, long to, boolean isCut) {
    if (isCut) {
      cut.add(List.of(from, to));
    } else {
      cut.remove(List.of(from, to));
    }
  }

  /** Cuts a member off from all others, both ways. */
  public void isolate(long member) {
    for (long other : endpoints.keySet()) {
      cut(member, other, true);
      cut(other, member, true);
    }
    for (Endpoint one : List.copyOf(endpoints.values())) {
      if (one.equals(endpoints.get(member))) {
        endpoints.keySet().forEach(one::lose);
      } else {
        one.lose(member);
      }
    }
  }

  /** Whether a member has been isolated since the network was last healed. */
  public boolean isIsolated(long member) {
    return !open(member, member);
  }

  /** Whether messages are lost at random. */
  public boolean losesMessages() {
    return lossPercent > 0;
  }

  /** Restores all links and stops losing messages. */
  public void heal() {
    cut.clear();
    lossPercent = 0;
    connectAll();
  }

  /** Creates the endpoint for a member that starts for the first time. */
  public Endpoint endpoint(long member) {
    return endpoint(member, 0, 0);
  }

  /** Creates the endpoint of a member. It replaces the endpoint of the member's previous run. */
  public Endpoint endpoint(long member, long incarnation, long boot) {
    Endpoint earlier = endpoints.get(member);
    if (earlier != null) {
      earlier.close();
    }
    Endpoint endpoint = new Endpoint(member, incarnation, boot);
    endpoints.put(member, endpoint);
    return endpoint;
  }

  /** Connects all members that run and can reach each other. */
  public void connectAll() {
    for (Endpoint from : List.copyOf(endpoints.values())) {
      for (Endpoint to : List.copyOf(endpoints.values())) {
        from.connect(to);
      }
    }
  }

  /** A member's network endpoint, which lasts until the member's process exits. */
  public final class Endpoint extends PeerEndpoint {
    private final TreeMap<String, Long> lastArrival = new TreeMap<>();
    private final TreeSet<Long> connected = new TreeSet<>();
    private final TreeSet<Long> refused = new TreeSet<>();
    private boolean closed;

    private Endpoint(long self, long incarnation, long boot) {
      identify(self, incarnation, boot);
    }

    /** Disconnects the endpoint. */
    public void close() {
      closed = true;
      for (Endpoint other : List.copyOf(endpoints.values())) {
        other.lose(self);
      }
    }

    private void connect(Endpoint to) {
      if (to == this || closed || to.closed || !open(self, to.self) || !open(to.self, self)) {
        return;
      }
      Rejection rejection = to.rejects(this);
      if (rejection != null || rejects(to) != null) {
        refused.add(to.self);
        if (rejection != null && watcher != null) {
          watcher.refused(to.self, rejection.refusal(), rejection.reason());
        }
      } else if (connected.add(to.self) && watcher != null) {
        watcher.connected(to.self, to.incarnation, to.boot);
      }
    }

    private void lose(long member) {
      if (connected.remove(member) && watcher != null && !closed) {
        watcher.lost(member);
      }
    }

    @Override
    public void send(long member, Channel channel, Bytes message) {
      Endpoint to = endpoints.get(member);
      if (to != null
          && refused.contains(member)
          && to.rejects(this) == null
          && rejects(to) == null) {
        // A real network dials again after a refusal.
        refused.remove(member);
        connect(to);
        to.connect(this);
      }
      VirtualTime here = time;
      if (here == null || to == null || closed || to.closed || !connected.contains(member)) {
        return;
      }
      if (!open(self, member)) {
        lose(member);
        return;
      }
      if (here.random().nextInt(100) < lossPercent) {
        return;
      }
      String link = member + "/" + channel;
      long arrival =
          Math.max(
              here.nanos() + MILLI / 10 + here.random().nextInt((int) (2 * MILLI)),
              lastArrival.getOrDefault(link, 0L));
      lastArrival.put(link, arrival);
      here.after(arrival - here.nanos(), () -> to.arrive(self, channel, message));
    }

    private void arrive(long from, Channel channel, Bytes message) {
      Receiver receiver = receivers.get(channel);
      if (!closed && receiver != null && open(from, self) && connected.contains(from)) {
        receiver.received(from, message);
      }
    }

    @Override
    public void reach(long member, List<String> urls) {}

    @Override
    public void forget(long member) {
      forgotten.add(member);
      connected.remove(member);
    }

    @Override
    public long connectedNanos(long member) {
      return connected.contains(member) ? 1 : DISCONNECTED;
    }

    @Override
    public CompletionStage<Bytes> request(long member, Bytes request, long timeoutNanos) {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("this network does not support requests"));
    }

    @Override
    public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("this network has no description of the cluster"));
    }
  }

  private boolean open(long from, long to) {
    return !cut.contains(List.of(from, to));
  }
}
