// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes when the engine has reached its quota. The quota is checked before a write is
 * proposed.
 */
@ThreadSafe
@FunctionalInterface
public interface Quota {
  /** The number of bytes charged to the quota for a lease grant. */
  long LEASE_COST = 64;

  /** A quota that admits every write. */
  Quota NONE = cost -> null;

  /**
   * Whether a write of {@code cost} would exceed the quota.
   *
   * @param cost the write's {@link #cost}; a cost of 0 always fits
   * @return null if the write fits; otherwise a stage that completes when the alarm has been
   *     raised. The stage never fails. When it completes, the caller must refuse the write
   */
  @Nullable CompletableFuture<Void> exceededBy(long cost);

  /**
   * Estimates how many bytes of the quota an operation uses, as etcd does. Only puts count. A
   * transaction costs as much as its more expensive branch.
   */
  static long cost(Operation operation) {
    return switch (operation) {
      case PutRequest put -> 256L + put.key().length() + put.value().length();
      case TxnRequest txn -> Math.max(cost(txn.success()), cost(txn.failure()));
      case RangeRequest _, DeleteRequest _, Operation.Missing _ -> 0;
    };
  }

  private static long cost(List<Operation> operations) {
    long sum = 0;
    for (Operation operation : operations) {
      sum += cost(operation);
    }
    return sum;
  }
}
