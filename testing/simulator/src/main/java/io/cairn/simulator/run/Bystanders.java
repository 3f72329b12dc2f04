// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.kernel.watch.WatchFacade;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.List;

/** Watches a key that no client changes, and checks that no change gives that watcher work (W1). */
@OnLane("simulation")
final class Bystanders {
  private static final int ROUNDS = 12;
  private static final Bytes KEY = Bytes.utf8("bystander");

  private Bystanders() {}

  /** Opens one stream after another during the next {@code nanos}. */
  static void schedule(SimulatedCluster cluster, Rng rng, long nanos) {
    long roundNanos = nanos / ROUNDS;
    for (int i = 0; i < ROUNDS; i++) {
      cluster
          .queue()
          .after(
              roundNanos * i,
              "bystander",
              () -> {
                List<SimulatedMember> all = List.copyOf(cluster.members().values());
                SimulatedMember member = all.get(rng.below(all.size()));
                if (member.isUp()) {
                  member.call(0, () -> watch(cluster, member, roundNanos));
                }
              });
    }
  }

  private static void watch(SimulatedCluster cluster, SimulatedMember member, long nanos) {
    WatchFacade watches = member.kernel().watch();
    WatchStream stream;
    try {
      stream = watches.open(Caller.LOCAL, () -> {});
    } catch (StoreException refused) {
      return; // A learner serves no watches.
    }
    stream.create(new WatchRequest(KEY, Bytes.EMPTY, 0, false, false, false, false, 0, false));
    MemberLife life = member.life();
    Runnable check =
        () -> {
          try (stream) {
            cluster.reached().count("bystanders checked");
            // A snapshot does not tell which keys it has changed.
            if (watches.listWaiting(Long.MAX_VALUE - 1, Integer.MAX_VALUE).stream()
                .anyMatch(waiting ->
                    waiting.key().equals(KEY)
                        && waiting.revision()
                            > cluster.invariants().snapshotRevision(member.id()))) {
              cluster.found(
                  new InvariantFailure(
                      "W1", member + " has work for the watcher of an unchanged key"));
            }
          }
        };
    cluster.queue().after(nanos, "bystander", () -> life.enter(check));
  }
}
