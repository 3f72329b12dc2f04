// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.grpctls.TlsDialer;
import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Which {@linkplain ClusterKey keys} the process at a member's peer URL has. That process gets all
 * data of the store, so a caller that has one of its keys deserves the same trust.
 */
@OnLane("peer-network")
final class KeysOfPeer {
  private final PeerEnvironment environment;
  private List<PeerUrl> urls = List.of();
  private List<String> hashes = List.of();
  private CompletableFuture<Void> inquiry = CompletableFuture.allOf();
  private String failure = "";
  private boolean hasResponded;

  KeysOfPeer(PeerEnvironment environment) {
    this.environment = environment;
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

  private CompletableFuture<Bytes> ask(PeerUrl url, CompletableFuture<Void> done) {
    // The caller still waits after this time, and so learns why it is refused.
    long nanos =
        TimeUnit.MILLISECONDS.toNanos(
                environment.options().silenceMillis()
                    + (url.isSecure() ? TlsDialer.HANDSHAKE_MILLIS_MAX : 0))
            * 3
            / 4;
    AtomicReference<List<HeaderField>> headers = new AtomicReference<>(List.of());
    var request =
        new PeerProbe.Request(
            environment.dialer(),
            environment.scheduler(),
            environment.loop(),
            PeerMethods.DESCRIBE,
            List.of(),
            headers::set);
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    environment
        .names()
        .find(
            url,
            ConnectionAttempt.LOOK_UP_NANOS,
            found -> PeerProbe.begin(request, url, found, nanos, response));
    return response.whenComplete((_, error) -> {
      if (error == null) {
        learn(Objects.requireNonNull(headers.get()));
      } else if (!done.isDone()) {
        failure = String.valueOf(error.getMessage());
      }
    });
  }
}
