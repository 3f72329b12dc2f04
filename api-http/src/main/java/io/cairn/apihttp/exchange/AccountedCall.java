// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A call to the store outside etcd's API, whose memory is limited like that of a gRPC call. */
@ThreadSafe
record AccountedCall(
    CompletableFuture<?> end,
    BooleanSupplier abandoned,
    AnswerRoom room,
    MemoryAccount memory,
    String remoteAddress,
    Executor executor)
    implements Caller.Call {
  @Override
  public boolean ended() {
    return end.isDone();
  }

  @Override
  public boolean isAbandoned() {
    return ended() || abandoned.getAsBoolean();
  }

  @Override
  public void onEnd(Runnable action) {
    var _ = end.thenRun(action);
  }
}
