// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Carries the server's questions to other members, and theirs to this one. */
@ThreadSafe
public final class PeerInspection {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  private final PeerCalls calls;

  // Set when the member begins to serve clients, and read by the network's lanes.
  private volatile @Nullable Function<Bytes, CompletionStage<Bytes>> responder;

  public PeerInspection(PeerCalls calls) {
    this.calls = calls;
  }

  public void respondWith(Function<Bytes, CompletionStage<Bytes>> function) {
    responder = function;
  }

  /** The result is empty if the member is unreachable or is starting. */
  public CompletionStage<Optional<Bytes>> ask(long member, Bytes question) {
    return calls
        .ask(member, new PeerRequest.Inspect(question), TIMEOUT_NANOS)
        .handle((response, _) ->
            response instanceof PeerResponse.Inspected(Bytes content)
                ? Optional.of(content)
                : Optional.empty());
  }

  public CompletionStage<PeerResponse> serve(PeerRequest.Inspect request) {
    Function<Bytes, CompletionStage<Bytes>> function = responder;
    return function == null
        ? CompletableFuture.completedFuture(new PeerResponse.NotNow())
        : function.apply(request.content()).thenApply(PeerResponse.Inspected::new);
  }
}
