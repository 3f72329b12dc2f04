// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until a contender is first in the queue for a lock or election. This class watches the key
 * of the preceding contender, and searches again when that key is deleted.
 *
 * <p>To keep memory use constant, the steps do not form a chain of futures. Such a chain would grow
 * each time a preceding contender leaves.
 */
@OnLane("caller")
final class PredecessorWait {
  private final StoreService store;
  private final Caller caller;
  private final Caller.Call wait;
  private final RangeRequest predecessor;
  private final CompletableFuture<Void> isOldest = new CompletableFuture<>();
  private @Nullable KeyChanges deletions;

  PredecessorWait(StoreService store, Caller caller, Caller.Call wait, RangeRequest predecessor) {
    this.store = store;
    this.caller = caller;
    this.wait = wait;
    this.predecessor = predecessor;
  }

  /**
   * Begins to wait. Any thread may call this. The stage never completes if the client's call ends
   * first.
   */
  CompletionStage<Void> start() {
    wait.onEnd(this::stopWatching);
    search();
    return isOldest;
  }

  private void search() {
    after(store.kv().range(caller, predecessor), this::watch);
  }

  private void watch(RangeResult found) {
    if (found.kvs().isEmpty()) {
      isOldest.complete(null);
      return;
    }
    KeyRange key = KeyRange.single(KeyValueFormat.key(found.kvs().getFirst()));
    deletions =
        KeyChanges.ofDeletions(store.watch(), caller, wait, key, found.header().revision() + 1);
    after(
        deletions.next(),
        ignored -> {
          stopWatching();
          search();
        });
  }

  private <T> void after(CompletionStage<T> step, Consumer<T> next) {
    var unused =
        step.thenAcceptAsync(
                result -> {
                  if (!wait.ended()) {
                    next.accept(result);
                  }
                },
                wait.executor())
            .exceptionally(failure -> {
              isOldest.completeExceptionally(failure);
              return null;
            });
  }

  private void stopWatching() {
    if (deletions != null) {
      deletions.close();
      deletions = null;
    }
  }
}
