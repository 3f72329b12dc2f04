// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stateless checks of a request, which precede all other checks. Each {@code validate} method
 * returns the reason to refuse the request, or null.
 */
final class RequestChecks {
  private RequestChecks() {}

  static @Nullable Reason validate(RangeRequest range) {
    if (range.range().key().isEmpty()) {
      return new Reason.KeyMissing();
    }
    boolean sortable =
        range.order() != RangeRequest.SortOrder.UNKNOWN
            && range.target() != RangeRequest.SortTarget.UNKNOWN;
    return sortable ? null : new Reason.InvalidSort();
  }

  static @Nullable Reason validateStream(RangeRequest range) {
    Reason refusal = validate(range);
    if (refusal != null) {
      return refusal;
    }
    boolean plain =
        range.order() == RangeRequest.SortOrder.NONE
            || (range.order() == RangeRequest.SortOrder.ASCEND
                && range.target() == RangeRequest.SortTarget.KEY);
    if (!plain) {
      return new Reason.StreamCannotSort();
    }
    return range.isFiltered() ? new Reason.StreamCannotFilter() : null;
  }

  static @Nullable Reason validate(PutRequest put) {
    if (put.key().isEmpty()) {
      return new Reason.KeyMissing();
    }
    if (put.ignoreValue() && !put.value().isEmpty()) {
      return new Reason.ValueProvided();
    }
    return put.ignoreLease() && put.lease() != 0 ? new Reason.LeaseProvided() : null;
  }

  static @Nullable Reason validate(DeleteRequest delete) {
    return delete.range().key().isEmpty() ? new Reason.KeyMissing() : null;
  }

  static @Nullable Reason validate(TxnRequest txn, int maxOperations) {
    Reason refusal = validateOperations(txn, maxOperations);
    if (refusal != null) {
      return refusal;
    }
    boolean duplicate =
        TxnOverlaps.putsTwice(txn.success()) || TxnOverlaps.putsTwice(txn.failure());
    return duplicate ? new Reason.DuplicateKey() : null;
  }

  /**
   * Checks the operations of a transaction. A transaction's size is the length of its longest list:
   * comparisons, success branch or failure branch. Nested transactions share the limit. For
   * example, with a limit of 128, a transaction of size 100 may contain a transaction of size 28.
   */
  private static @Nullable Reason validateOperations(TxnRequest txn, int budget) {
    int operations =
        Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (operations > budget) {
      return new Reason.TooManyOperations();
    }
    for (Compare compare : txn.compares()) {
      if (compare.range().key().isEmpty()) {
        return new Reason.KeyMissing();
      }
    }
    Reason refusal = validateOperations(txn.success(), budget - operations);
    return refusal != null ? refusal : validateOperations(txn.failure(), budget - operations);
  }

  private static @Nullable Reason validateOperations(List<Operation> operations, int budget) {
    for (Operation operation : operations) {
      Reason refusal =
          switch (operation) {
            case RangeRequest range -> validate(range);
            case PutRequest put -> validate(put);
            case DeleteRequest delete -> validate(delete);
            case TxnRequest nested -> validateOperations(nested, budget);
            case Operation.Missing _ -> new Reason.KeyNotFound();
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /**
   * Whether both branches of the transaction contain only reads. A transaction that contains nested
   * transactions counts as a write.
   */
  static boolean isReadOnly(TxnRequest txn) {
    return isReadOnly(txn.success()) && isReadOnly(txn.failure());
  }

  private static boolean isReadOnly(List<Operation> operations) {
    for (Operation operation : operations) {
      if (!(operation instanceof RangeRequest)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether all reads of a read-only transaction are serializable, so that local state is enough.
   */
  static boolean isSerializable(TxnRequest txn) {
    return isSerializable(txn.success()) && isSerializable(txn.failure());
  }

  private static boolean isSerializable(List<Operation> operations) {
    for (Operation operation : operations) {
      if (operation instanceof RangeRequest range && !range.serializable()) {
        return false;
      }
    }
    return true;
  }
}
