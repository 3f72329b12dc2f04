// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.parts.Knobs;
import io.cairn.simulator.parts.Parts;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tenants of equal size fill a store, and keep writing while its members crash and restart. */
@Tag("slow")
final class FullStoreTest {
  private static final long MILLI = 1_000_000;
  private static final long QUOTA = 1 << 20;
  private static final int TENANTS = 30;
  private static final int VALUE_BYTES = 3000;

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void storeStaysWithinItsReserveAndResumesAfterACleanup(long seed) {
    Rng rng = new SplitMixRng(seed);
    SimulatedCluster cluster =
        new SimulatedCluster(3, Knobs.draw(rng), Parts.ofCairn(), rng.split("cluster"));
    cluster.limitQuota(QUOTA);
    cluster.start();
    List<SimulatedMember> members = List.copyOf(cluster.members().values());

    int refusals = 0;
    int restarts = 0;
    for (int i = 0; restarts < 10; i++) {
      assertThat(i).as("the store fills up").isLessThan(5000);
      PutRequest put = put("/tenant-" + i % TENANTS + "/" + i);
      SimulatedMember member = members.get(rng.below(members.size()));
      if (ask(cluster, member, store -> store.kv().put(Caller.LOCAL, put)) instanceof Reason.NoSpace
          && ++refusals % 40 == 0) {
        member.crash(rng.below(2) == 0);
        member.start();
        cluster.run(5000 * MILLI);
        restarts++;
      }
    }

    for (SimulatedMember member : members) {
      // A member judges by what it has applied, so each may add a write that the others lack.
      assertThat(member.kernel().published().state().index().recordBytes())
          .isBetween(QUOTA, QUOTA * 11 / 10 + 3L * VALUE_BYTES);
    }
    SimulatedMember member = members.getFirst();
    DeleteRequest all = new DeleteRequest(KeyRange.ALL, false);
    assertThat(ask(cluster, member, store -> store.kv().delete(Caller.LOCAL, all))).isNull();
    CompactRequest compaction =
        new CompactRequest(member.kernel().published().state().revision(), true);
    var _ = ask(cluster, member, store -> store.kv().compact(Caller.LOCAL, compaction));
    cluster.run(5000 * MILLI);
    for (SimulatedMember each : members) {
      Alarm alarm = new Alarm(each.id(), Alarm.Kind.NOSPACE);
      var _ =
          ask(
              cluster,
              member,
              store -> store.maintenance().alarm(Caller.LOCAL, Alarm.Action.DEACTIVATE, alarm));
    }
    assertThat(ask(cluster, member, store -> store.kv().put(Caller.LOCAL, put("/tenant-0/new"))))
        .isNull();
    members.forEach(each -> each.crash(false));
  }

  private static PutRequest put(String key) {
    return PutRequest.of(Bytes.utf8(key), Bytes.of(new byte[VALUE_BYTES]));
  }

  /** Waits for the response, and returns the reason of a failure. */
  private static @Nullable Reason ask(
      SimulatedCluster cluster,
      SimulatedMember member,
      Function<StoreService, CompletionStage<?>> request) {
    long untilNanos = cluster.queue().now() + 60_000 * MILLI;
    CompletableFuture<@Nullable Reason> outcome = new CompletableFuture<>();
    for (boolean isSent = false; !outcome.isDone(); cluster.run(5 * MILLI)) {
      assertThat(cluster.queue().now()).as("%s responds", member).isLessThan(untilNanos);
      if (!isSent && member.isUp()) {
        isSent = true;
        member.call(
            0,
            () ->
                request
                    .apply(member.kernel())
                    .whenComplete((_, failure) ->
                        outcome.complete(
                            failure == null ? null : StoreFutures.unwrapped(failure).reason())));
      }
    }
    return outcome.resultNow();
  }
}
