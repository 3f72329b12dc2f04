// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.PeerEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An in-process network. A request is delivered immediately, on the sender's thread, to the member
 * that listens at the peer URL.
 */
public final class LocalNetwork {
  private final Map<String, Endpoint> listening = new TreeMap<>();

  /** Adds a member that listens at {@code url}. */
  public Endpoint join(long member, String url) {
    Endpoint endpoint = new Endpoint(member);
    listening.put(url, endpoint);
    return endpoint;
  }

  /** Removes the listener at {@code url}. */
  public void leave(String url) {
    listening.remove(url);
  }

  /** One member's network endpoint. */
  public final class Endpoint extends PeerEndpoint {
    /** The peer URLs that this endpoint has been given, by member. */
    public final Map<Long, List<String>> reached = new TreeMap<>();

    /** The members that this endpoint was told to remove. */
    public final List<Long> removed = new ArrayList<>();

    /** The reported age of connections, by member. */
    public final Map<Long, Long> connected = new TreeMap<>();

    private Endpoint(long self) {
      this.self = self;
    }

    @Override
    public void reach(long member, List<String> urls) {
      reached.put(member, urls);
    }

    @Override
    public void forget(long member) {
      reached.remove(member);
      removed.add(member);
    }

    @Override
    public long connectedNanos(long member) {
      return connected.getOrDefault(member, DISCONNECTED);
    }

    @Override
    public void send(long member, Channel channel, Bytes message) {
      throw new AssertionError("the kernel sends no messages of its own");
    }

    @Override
    public CompletionStage<Bytes> request(long member, Bytes request, long timeoutNanos) {
      for (String url : reached.getOrDefault(member, List.of())) {
        Endpoint other = listening.get(url);
        if (other != null && other.responder != null) {
          return other.responder.respond(self, request);
        }
      }
      return unreachable(Long.toHexString(member));
    }

    @Override
    public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
      Endpoint other = listening.get(url);
      Supplier<Bytes> asked = other == null ? null : other.description;
      return asked == null ? unreachable(url) : CompletableFuture.completedFuture(asked.get());
    }

    /** Delivers a request to join from a caller that has a valid certificate. */
    public CompletionStage<Bytes> receiveJoin(Bytes request) {
      return Objects.requireNonNull(joinResponder).respond(_ -> true, false, request);
    }

    private static CompletionStage<Bytes> unreachable(String where) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("no member listens at " + where));
    }
  }
}
