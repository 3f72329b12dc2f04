// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this client has acquired. While it is held, no other client can acquire a lock with
 * the same name, even through {@code etcdctl lock} or etcd's client libraries. Waiters are served
 * in order of arrival. The lock is not reentrant, and any thread may close it. A {@link Contender}
 * may have other rules, as for the permits of a semaphore.
 *
 * <p>A process can pause for longer than the TTL and then continue as if it held the lock. Guard
 * writes to the store with {@link #isStillHeld}. Guard writes to other systems with {@link
 * #fencingToken}.
 */
@ThreadSafe
public final class Lock implements AutoCloseable {
  private final Session session;
  private final Lease lease;
  private final Key key;
  private final long revision;

  Lock(Session session, Lease lease, Key key, long revision) {
    this.session = session;
    this.lease = lease;
    this.key = key;
    this.revision = revision;
  }

  /**
   * A number that increases with each new holder of the lock. An external system can remember the
   * highest token so far, and reject writes that carry a lower token.
   */
  public long fencingToken() {
    return revision;
  }

  /** Returns true until the lock is closed or known to be lost. This does not contact the store. */
  public boolean isHeld() {
    return lease.isAlive();
  }

  /**
   * Returns a transaction condition that is true if this lock is still held when the transaction
   * commits.
   */
  public Condition isStillHeld() {
    return key.createRevision().is(revision);
  }

  /**
   * Returns a future that completes when the lock is lost. That happens if its {@link Lease} is
   * lost or its key is deleted. The future fails if the lock is closed first.
   */
  public CompletableFuture<Void> lost() {
    return lease.lost();
  }

  /**
   * Executes {@code operations} and releases the lock, in one transaction. Returns false, and
   * changes nothing, if the lock was no longer held. The lock is closed even if this throws.
   */
  public boolean commitAndClose(Op... operations) {
    Op[] all = Arrays.copyOf(operations, operations.length + 1);
    all[operations.length] = Op.delete(key);
    lease.abandon(); // The deletion of the key is not a loss.
    boolean isCommitted = false;
    try {
      isCommitted =
          new Transaction.When(session, List.of(isStillHeld())).then(all).commit().succeeded();
      return isCommitted;
    } finally {
      if (isCommitted) {
        lease.discard();
      } else {
        lease.close();
      }
    }
  }

  /** Releases the lock by {@linkplain Lease#close closing its lease}. */
  @Override
  public void close() {
    lease.close();
  }

  /** Returns an operation that replaces the value of the lock's key. */
  Op put(Bytes value) {
    return new Op.Put(key, value, lease.id());
  }
}
