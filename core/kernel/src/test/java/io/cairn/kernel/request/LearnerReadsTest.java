// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LearnerReadsTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final RangeRequest RANGE = RangeRequest.of(KeyRange.single(KEY));

  /** An external caller. The member's own reads would always be allowed. */
  private static final Caller CLIENT = new Caller(null, null, false, false, Caller.Call.ENDLESS);

  @Test
  void learnerServesReadsAndWatchesOnRequestButNeverWrites() {
    try (KernelWorld world = new KernelWorld()) {
      KvService kv = world.kernel().kv();
      var _ = world.done(kv.put(CLIENT, PutRequest.of(KEY, KEY)));
      world
          .consensus()
          .proposeChange(
              MemberChange.add(KernelWorld.MEMBER, List.of("http://127.0.0.1:2380"), true, 1)
                  .encode(),
              new PendingResult<>(Bytes.EMPTY));
      assertThat(world.refused(kv.range(CLIENT, RANGE)))
          .isEqualTo(new Reason.NotSupportedForLearner());

      world.restartWith(true, 0);
      kv = world.kernel().kv();

      assertThat(world.done(kv.range(CLIENT, RANGE)).count()).isEqualTo(1);
      assertThat(kv.txn(CLIENT, txn(RANGE))).succeedsWithin(Duration.ZERO);
      world.kernel().watch().open(CLIENT, () -> {}).close();
      assertThat(world.refused(kv.put(CLIENT, PutRequest.of(KEY, KEY))))
          .isEqualTo(new Reason.NotSupportedForLearner());
      assertThat(world.refused(kv.txn(CLIENT, txn(PutRequest.of(KEY, KEY)))))
          .isEqualTo(new Reason.NotSupportedForLearner());
    }
  }

  private static TxnRequest txn(Operation operation) {
    return new TxnRequest(List.of(), List.of(operation), List.of());
  }
}
