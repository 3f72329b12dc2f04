// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.kernel.Kernel;
import io.cairn.simulator.check.StoreModel;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Asks members for the keys of their leases, and compares the responses with the model (Q1). It
 * also checks their remaining time (Q2).
 */
@OnLane("simulation")
final class LeaseQueries {
  private static final int QUERIES = 120;

  /**
   * A response, and the member's revisions at the call and at the response.
   *
   * @param leadMillis a task that waits for a sync runs ahead of the simulation, and may have set
   *     the deadline by a clock that was this much later. A clock runs up to a tenth too fast
   */
  private record Query(LeaseService.TimeToLive response, long from, long to, long leadMillis) {}

  private final List<Query> queries = new ArrayList<>();

  /** Spreads the queries over the next {@code nanos}. */
  void schedule(SimulatedCluster cluster, Rng rng, long nanos) {
    for (int i = 0; i < QUERIES; i++) {
      cluster
          .queue()
          .after(
              nanos / QUERIES * i,
              "lease query",
              () -> {
                List<SimulatedMember> all = List.copyOf(cluster.members().values());
                SimulatedMember member = all.get(rng.below(all.size()));
                if (member.isUp()) {
                  member.call(0, () -> ask(member.kernel(), cluster.queue(), rng));
                }
              });
    }
  }

  private void ask(Kernel store, EventQueue queue, Rng rng) {
    long from = store.published().state().revision();
    // Faults may make either call fail. Only responses are judged.
    var _ =
        store
            .lease()
            .list(Caller.LOCAL)
            .thenAccept(all -> {
              if (!all.ids().isEmpty()) {
                var _ =
                    store
                        .lease()
                        .timeToLive(Caller.LOCAL, all.ids().get(rng.below(all.ids().size())), true)
                        .thenAccept(found ->
                            queries.add(
                                new Query(
                                    found,
                                    from,
                                    store.published().state().revision(),
                                    Math.ceilDiv(queue.leadNanos() * 11 / 10, 1_000_000))));
              }
            });
  }

  void check(StoreModel model, long electionMillis, CoverageCounters reached) {
    for (Query query : queries) {
      LeaseService.TimeToLive found = query.response;
      if (found.grantedTtlSeconds() > 0
          && LongStream.rangeClosed(query.from, query.to)
              .noneMatch(revision -> keysOf(found.id(), model, revision).equals(found.keys()))) {
        throw new InvariantFailure("Q1", "the lease never had the keys in " + query);
      }
      if (found.ttlSeconds()
          > found.grantedTtlSeconds() + (electionMillis + query.leadMillis) / 1000) {
        throw new InvariantFailure("Q2", "the lease outlives its TTL and an election: " + query);
      }
      reached.add("keys of leases checked", found.keys().size());
    }
  }

  private static List<Bytes> keysOf(long lease, StoreModel model, long revision) {
    return ((RangeResult) model.readAt(revision, RangeRequest.of(KeyRange.ALL)))
        .kvs().stream()
            .map(KeyValueFormat::decode)
            .filter(kv -> kv.lease() == lease)
            .map(KeyValue::key)
            .toList();
  }
}
