// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Which {@linkplain ClusterKey keys} the process at a member's peer URL has. That process gets all
 * data of the store, so a caller that has one of its keys deserves the same trust.
 */
@OnLane("peer-network")
final class KeysOfPeer {
  private final PeerEnvironment environment;
  private final PeerProbes probes;
  private List<PeerUrl> urls = List.of();
  private List<String> hashes = List.of();
  private CompletableFuture<Void> inquiry = CompletableFuture.allOf();
  private String failure = "";
  private boolean hasResponded;

  KeysOfPeer(PeerEnvironment environment) {
    this.environment = environment;
    this.probes = new PeerProbes(environment.dialer(), environment.scheduler());
  }

  void reach(List<PeerUrl> registered) {
    urls = registered;
  }

  boolean contains(String key) {
    return hashes.contains(ClusterKey.hashOf(key));
  }

  /** Why the last inquiry has failed; empty if it has not. */
  String failure() {
    return failure;
  }

  /** Whether an attempt to reach the member's URLs has had a result. */
  boolean isKnown() {
    return hasResponded || !failure.isEmpty();
  }

  /** Takes the headers of a response to a call that this member has made. */
  void learn(List<HeaderField> response) {
    String listed = HeaderField.find(response, ClusterKey.HASHES);
    hashes = listed == null ? List.of() : List.of(listed.split(",", -1));
    failure = "";
    hasResponded = true;
    inquiry.complete(null); // Its own call may hang at an address that the member has left.
  }

  /**
   * Asks whether the member has {@code key}. A response that lacks it may have been sent before the
   * member had that key, so the member is then asked once more.
   */
  CompletableFuture<Void> inquireAbout(@Nullable String key) {
    return inquire()
        .thenComposeAsync(
            _ ->
                key == null || contains(key) || !failure.isEmpty()
                    ? CompletableFuture.allOf()
                    : inquire(),
            environment.loop()::execute);
  }

  /** Asks at the member's URLs. Callers share one inquiry, so that strangers cannot cause many. */
  private CompletableFuture<Void> inquire() {
    if (inquiry.isDone() && !urls.isEmpty()) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      inquiry = next;
      CompletableFuture<?>[] probes =
          urls.stream().map(url -> ask(url, next)).toArray(CompletableFuture<?>[]::new);
      var _ = CompletableFuture.allOf(probes).whenComplete((_, _) -> next.complete(null));
    }
    return inquiry;
  }

  private CompletableFuture<PeerProbe.Response> ask(PeerUrl url, CompletableFuture<Void> done) {
    // The caller still waits after this time, and so learns why it is refused.
    long nanos = environment.options().firstResponseNanos(url) * 3 / 4;
    var request = new PeerProbes.Request(url, PeerMethods.DESCRIBE, List.of());
    CompletableFuture<PeerProbe.Response> response = new CompletableFuture<>();
    environment
        .names()
        .find(
            url,
            ConnectionAttempt.LOOK_UP_NANOS,
            found -> probes.send(request, found, nanos, response));
    return response.whenComplete((received, error) -> {
      if (error == null) {
        learn(received.headers());
      } else if (!done.isDone()) {
        failure = String.valueOf(error.getMessage());
      }
    });
  }
}
