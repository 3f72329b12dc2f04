// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Distributed locks. A lock is held until it is released, or until its lease expires or is revoked.
 */
@ThreadSafe
public final class Locks {
  private final StoreService store;
  private final Contenders contenders;

  /** Creates a lock service that keeps its keys in {@code store}. */
  public Locks(StoreService store) {
    this.store = store;
    this.contenders = new Contenders(store);
  }

  /**
   * A lock that has been acquired.
   *
   * @param key the lock's key, which exists as long as the lock is held. To write only while
   *     holding the lock, test this key in a transaction
   * @param revision the revision at which the key was created; this revision increases with each
   *     new holder
   */
  public record Held(ResponseHeader header, Bytes key, long revision) {}

  /**
   * Waits for a lock.
   *
   * @param lease the ID of a lease, or 0 to create a lease with a TTL of one minute. The lock is
   *     released when the lease expires. A second request with the same name and lease refers to
   *     the same lock
   */
  public CompletionStage<Held> lock(Caller caller, Bytes name, long lease) {
    return lock(caller, caller.call(), name, lease);
  }

  /**
   * Acquires a lock, but gives up waiting when {@code wait} is cancelled or expires. Use this
   * overload with {@link Caller#LOCAL}, which could otherwise wait forever. A free lock is acquired
   * regardless of {@code wait}.
   */
  public CompletionStage<Held> lock(Caller caller, Caller.Call wait, Bytes name, long lease) {
    return contenders
        .contend(caller, wait, name, lease, null, "mutex: session is expired")
        .thenApply(
            place -> new Held(place.header(), place.own().key(), place.own().createRevision()));
  }

  /**
   * Releases a lock, or removes the contender from the queue if it has not acquired the lock yet.
   */
  public CompletionStage<DeleteResult> unlock(Caller caller, Bytes key) {
    return contenders
        .release(caller, key, List.of())
        .thenApply(done -> (DeleteResult) done.results().getFirst())
        .exceptionallyCompose(failure ->
            // A user who may write the key but not read it can unlock too, as in etcd.
            failure.getCause() instanceof StoreException refusal
                    && refusal.reason() instanceof Reason.PermissionDenied
                ? store.kv().delete(caller, new DeleteRequest(KeyRange.single(key), false))
                : CompletableFuture.failedStage(failure));
  }
}
