// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.internal.coordination.Elections.Leader;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.StoreService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Observes an election among clients, and reports the value that the leader has published. The
 * value changes when a new leader is elected or the leader calls Proclaim. Each value is read from
 * the store on demand.
 */
@OnLane("caller")
public final class LeaderChanges implements AutoCloseable {
  private final StoreService store;
  private final Caller caller;
  private final KeyRange contenders;

  /**
   * The watch on the current leader's key. While there is no leader, the watch covers all keys of
   * the election.
   */
  private @Nullable KeyChanges changes;

  private boolean closed;

  LeaderChanges(StoreService store, Caller caller, KeyRange contenders) {
    this.store = store;
    this.caller = caller;
    this.contenders = contenders;
  }

  /**
   * Waits for the next leader or the next proclaimed value. Only one call may be pending at a time.
   */
  public CompletionStage<Leader> next() {
    // A request for another value means that the previous one was sent.
    caller.call().room().giveBackAll();
    KeyChanges present = changes;
    return present == null ? search() : following(present);
  }

  private CompletionStage<Leader> following(KeyChanges present) {
    return present
        .next()
        .thenCompose(change -> {
          if (change.deletion()) {
            return search();
          }
          return CompletableFuture.completedFuture(new Leader(change.header(), change.kv()));
        });
  }

  private CompletionStage<Leader> search() {
    watch(null);
    return store
        .kv()
        .range(caller, Contenders.oldest(contenders))
        .thenComposeAsync(
            found -> {
              long next = found.header().revision() + 1;
              if (found.kvs().isEmpty()) {
                return first(new KeyChanges(store.watch(), caller, contenders, next));
              }
              KeyValue leader = KeyValueFormat.decode(found.kvs().getFirst());
              watchLeader(leader, next);
              return CompletableFuture.completedFuture(new Leader(found.header(), leader));
            },
            caller.call().executor());
  }

  /** Waits for the first contender to appear. That contender becomes the leader. */
  private CompletionStage<Leader> first(KeyChanges all) {
    watch(all);
    return all.next()
        .thenCompose(change -> {
          if (change.deletion()) {
            return first(all);
          }
          watchLeader(change.kv(), change.kv().modRevision() + 1);
          return CompletableFuture.completedFuture(new Leader(change.header(), change.kv()));
        });
  }

  private void watchLeader(KeyValue leader, long revision) {
    watch(new KeyChanges(store.watch(), caller, KeyRange.single(leader.key()), revision));
  }

  private void watch(@Nullable KeyChanges next) {
    KeyChanges before = changes;
    if (before != null && before != next) {
      before.close();
    }
    changes = next;
    if (closed && next != null) {
      next.close();
    }
  }

  @Override
  public void close() {
    closed = true;
    watch(null);
  }
}
