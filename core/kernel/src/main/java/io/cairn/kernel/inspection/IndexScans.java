// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.internal.LazyLane;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Runs passes over the key index on a lane of their own, so that they delay no read. */
@ThreadSafe
public final class IndexScans {
  static final int WAITING_MAX = 1024;

  private final StatePublisher statePublisher;
  private final LazyLane lane;
  private final AtomicInteger waiting = new AtomicInteger();

  public IndexScans(StatePublisher statePublisher, Scheduler scheduler) {
    this.statePublisher = statePublisher;
    this.lane = new LazyLane(scheduler, "inspection");
  }

  /** Applies {@code scan} to the newest state, unless the call ends first. */
  public <R> CompletableFuture<R> run(Caller.Call call, Function<StateView, R> scan) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      return StoreFutures.refused(new Reason.TooManyRequests());
    }
    CompletableFuture<R> result = new CompletableFuture<>();
    lane.execute(() -> StoreFutures.run(result, () -> result.complete(scan(call, scan))));
    return result;
  }

  private <R> R scan(Caller.Call call, Function<StateView, R> scan) {
    waiting.decrementAndGet();
    if (call.ended()) {
      throw new StoreException(new Reason.CallCanceled());
    }
    try (StateView view = StateView.pin(statePublisher)) {
      return scan.apply(view);
    }
  }
}
