// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DeparturesTest {
  private final StoreException refusal = new StoreException(new Reason.NoLeader());

  private final List<String> deleted = new ArrayList<>();
  private final List<CompletableFuture<TxnResult>> pending = new ArrayList<>();
  private final Departures departures = new Departures(this::txn);
  private boolean refusesAtOnce;

  @Test
  void deletionsBeyondTheLimitWaitForEarlierOnes() {
    IntStream.range(0, 100_000).forEach(i -> depart("key" + i));

    assertThat(deleted).hasSize(Departures.IN_FLIGHT_MAX);
    refusesAtOnce = true;
    pending.getFirst().completeExceptionally(refusal);
    assertThat(deleted).hasSize(100_000);
  }

  private void depart(String key) {
    departures.add(Caller.LOCAL, new KeyValue(Bytes.utf8(key), 5, 5, 1, Bytes.EMPTY, 7));
  }

  private CompletableFuture<TxnResult> txn(Caller caller, TxnRequest request) {
    deleted.add(((DeleteRequest) request.success().getFirst()).range().key().toUtf8());
    pending.add(
        refusesAtOnce ? CompletableFuture.failedFuture(refusal) : new CompletableFuture<>());
    return pending.getLast();
  }
}
