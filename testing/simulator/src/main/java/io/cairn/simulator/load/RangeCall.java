// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.StateStore;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads a range through one of the store's read methods, as a transport would. If the result comes
 * in parts, the parts are requested one at a time, so that writes and compactions can happen in
 * between. The parts are then joined into one result.
 */
@OnLane("simulation")
final class RangeCall {
  private static final int PART_NANOS_MAX = 2_000_000;

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final MemberLife life;
  private final Rng rng;
  private final Caller caller;
  private final RangeRequest request;
  private final List<Bytes> kvs = new ArrayList<>();

  private RangeCall(
      SimulatedCluster cluster,
      SimulatedMember member,
      Rng rng,
      Caller caller,
      RangeRequest request) {
    this.cluster = cluster;
    this.member = member;
    this.life = member.life();
    this.rng = rng;
    this.caller = caller;
    this.request = request;
  }

  /** Starts a read in the process of {@code member}. */
  static CompletionStage<RangeResult> send(
      SimulatedCluster cluster,
      SimulatedMember member,
      Rng rng,
      Caller caller,
      RangeRequest request) {
    StateStore store = member.kernel().published().state().store();
    return new RangeCall(cluster, member, rng, caller, request)
        .read()
        .exceptionallyCompose(failure -> {
          // If the member installs a snapshot during the read, the revision being read may no
          // longer be available. The client then restarts the read.
          boolean isOvertaken =
              StoreFutures.cause(failure) instanceof StoreException refusal
                  && refusal.reason() instanceof Reason.Compacted
                  && !member.kernel().published().state().store().equals(store);
          return isOvertaken
              ? send(cluster, member, rng, caller, request)
              : CompletableFuture.failedStage(failure);
        });
  }

  private CompletionStage<RangeResult> read() {
    KvService kv = member.kernel().kv();
    boolean isPlain = request.order() == SortOrder.NONE && !request.isFiltered();

    if (isPlain && !request.range().isSingle() && rng.below(3) == 0) {
      return kv.rangeStream(caller, request)
          .thenCompose(stream -> join(stream).whenComplete((_, _) -> stream.close()));
    }
    return kv.rangeOfAnyLength(caller, request)
        .thenCompose(result ->
            switch (result) {
              case RangeResult whole -> CompletableFuture.completedStage(whole);
              case LongRangeResult parts ->
                  join(parts, parts.fieldBytes()).whenComplete((_, _) -> parts.close());
            });
  }

  private CompletionStage<RangeResult> join(RangeStream stream) {
    return stream
        .next()
        .thenCompose(part -> {
          RangeResult result = part.result();
          kvs.addAll(result.kvs());
          if (part.last()) {
            return CompletableFuture.completedStage(
                new RangeResult(result.header(), kvs, result.more(), result.count()));
          }
          cluster.reached().count("range streams continued");
          return pause().thenCompose(_ -> join(stream));
        });
  }

  private CompletionStage<RangeResult> join(LongRangeResult parts, long bytesLeft) {
    if (bytesLeft < 0) {
      throw new IllegalStateException("the parts of " + request + " are longer than announced");
    }
    if (bytesLeft == 0) {
      cluster.reached().count("ranges read twice");
      return CompletableFuture.completedStage(
          new RangeResult(parts.header(), kvs, parts.more(), parts.count()));
    }
    return pause()
        .thenCompose(_ -> parts.next())
        .thenCompose(part -> {
          kvs.addAll(part);
          long bytes =
              part.stream()
                  .mapToLong(kv -> 1L + WireCursor.varintSize(kv.length()) + kv.length())
                  .sum();
          return join(parts, bytesLeft - bytes);
        });
  }

  private CompletionStage<Void> pause() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    cluster
        .queue()
        .after(rng.below(PART_NANOS_MAX), "next part", () -> life.enter(() -> over.complete(null)));
    return over;
  }
}
