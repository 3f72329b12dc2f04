// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Chooses the addresses and the {@link PeerProbe probes} for single requests to a peer URL. */
@OnLane("peer-network")
final class PeerProbes {
  record Request(PeerUrl url, String path, List<HeaderField> headers) {}

  private record Target(Request request, InetSocketAddress address) {}

  private final Dialer dialer;
  private final Scheduler scheduler;
  private final Map<Target, PeerProbe> latest = new HashMap<>();

  PeerProbes(Dialer dialer, Scheduler scheduler) {
    this.dialer = dialer;
    this.scheduler = scheduler;
  }

  /**
   * Tries the addresses of the URL in turn until one responds. The timeout is divided equally among
   * the addresses. {@code response} is completed on the network loop.
   */
  void send(
      Request request,
      List<InetSocketAddress> addresses,
      long timeoutNanos,
      CompletableFuture<PeerProbe.Response> response) {
    if (addresses.isEmpty()) {
      response.completeExceptionally(
          new UnknownHostException("no address is known for '" + request.url().text() + "'"));
      return;
    }
    long share = timeoutNanos / addresses.size();
    CompletableFuture<PeerProbe.Response> first = new CompletableFuture<>();
    var _ =
        first.whenComplete((received, failure) -> {
          if (failure == null) {
            response.complete(received);
          } else if (addresses.size() == 1) {
            response.completeExceptionally(failure);
          } else {
            send(request, addresses.subList(1, addresses.size()), timeoutNanos - share, response);
          }
        });
    try {
      probeOf(new Target(request, addresses.getFirst())).await(share, first);
    } catch (IOException e) {
      first.completeExceptionally(e);
    }
  }

  /**
   * Makes later requests open new connections. Call this when a peer connects: a partition may have
   * ended, and left the handshakes in progress dead. The member may then be part of a majority
   * again, so it must soon hear of a takeover.
   */
  void startAfresh() {
    latest.clear();
  }

  private PeerProbe probeOf(Target target) throws IOException {
    latest.values().removeIf(PeerProbe::isClosed);
    PeerProbe probe = latest.get(target);
    if (probe == null || !probe.takesCallers()) {
      probe = new PeerProbe(dialer, scheduler, target.request(), target.address());
      latest.put(target, probe);
    }
    return probe;
  }
}
