// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate's term as the leader of an {@link Election}. A leadership gives the same guarantees
 * as a {@link Lock}.
 */
@ThreadSafe
public final class Leadership implements AutoCloseable {
  private final Session session;
  private final Lock lock;

  Leadership(Session session, Lock lock) {
    this.session = session;
    this.lock = lock;
  }

  /**
   * Replaces the leader's value. Returns false, and changes nothing, if this leadership is not held
   * any more.
   */
  public boolean proclaim(String value) {
    return new Transaction.When(session, List.of(isStillHeld()))
        .then(lock.put(Utf8.encode(value)))
        .commit()
        .succeeded();
  }

  /** Returns a number that increases with each new leadership; see {@link Lock#fencingToken}. */
  public long fencingToken() {
    return lock.fencingToken();
  }

  /**
   * Returns true until the leadership is closed or known to be lost. This does not contact the
   * store.
   */
  public boolean isHeld() {
    return lock.isHeld();
  }

  /** The condition that this leadership is still held when a transaction commits. */
  public Condition isStillHeld() {
    return lock.isStillHeld();
  }

  /**
   * Returns a future that completes when the leadership is lost. The future fails if the leader
   * resigns first.
   */
  public CompletableFuture<Void> lost() {
    return lock.lost();
  }

  /** Resigns, so that the next candidate becomes the leader. */
  @Override
  public void close() {
    lock.close();
  }
}
