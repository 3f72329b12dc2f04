// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.Condition;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.client.Op;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * An item of a {@link WorkQueue} that this client has claimed. Unless it is completed, the item
 * returns to its place when the job is closed or its lease is lost.
 */
@ThreadSafe
public final class Job implements AutoCloseable {
  private final WorkQueue queue;
  private final Entry item;
  private final Lock claim;

  Job(WorkQueue queue, Entry item, Lock claim) {
    this.queue = queue;
    this.item = item;
    this.claim = claim;
  }

  /** The item's key. It is the same in each delivery, so another system can detect repetitions. */
  public String key() {
    return item.key();
  }

  /** The item's value as text. */
  public String value() {
    return item.value();
  }

  /** A copy of the item's value. */
  public byte[] valueBytes() {
    return item.valueBytes();
  }

  /**
   * Removes the item and executes {@code operations}, in one transaction, and closes the job.
   * Returns false, and changes nothing, if the claim was no longer held.
   *
   * <p>The operations therefore take effect exactly once for each item. After an {@link
   * OutcomeUnknownException}, either they have, or the item returns.
   */
  public boolean complete(Op... operations) {
    Op[] all = Arrays.copyOf(operations, operations.length + 1);
    all[operations.length] = Op.delete(Keys.key(item.keyBytes()));
    return claim.commitAndClose(all);
  }

  /**
   * Moves the item to the end of the queue, under a new key, and closes the job. Returns false if
   * the claim was no longer held.
   */
  public boolean postpone() {
    return complete(queue.adding(item.valueBytes()));
  }

  /** A number that increases with each delivery; see {@link Lock#fencingToken}. */
  public long fencingToken() {
    return claim.fencingToken();
  }

  /** Returns true until the job is closed or known to be lost. This does not contact the store. */
  public boolean isHeld() {
    return claim.isHeld();
  }

  /** The condition that the claim is still held when a transaction commits. */
  public Condition isStillHeld() {
    return claim.isStillHeld();
  }

  /**
   * Returns a future that completes when the claim is lost. It fails if the job is closed first.
   */
  public CompletableFuture<Void> lost() {
    return claim.lost();
  }

  /** Gives up the claim. */
  @Override
  public void close() {
    claim.close();
  }
}
