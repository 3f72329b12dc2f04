// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Repeats the deletion of a contender's key until it is applied. No client would repeat it. */
@ThreadSafe
record Withdrawals(ServiceContext context) {

  /** A deletion names the revision of its key, so it does no harm if it is applied twice. */
  CompletableFuture<TxnResult> repeat(Supplier<CompletableFuture<TxnResult>> deletion) {
    return context
        .tasks()
        .retry(
            context.options().electionMillis() * 1_000_000L / 2,
            deletion,
            failure -> !(StoreFutures.unwrapped(failure).reason() instanceof Reason.Stopped));
  }
}
