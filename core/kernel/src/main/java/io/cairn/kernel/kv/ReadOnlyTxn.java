// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.kernel.apply.Compares;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A read-only transaction. All of its reads see the same state of the store. */
@OnLane("owner")
record ReadOnlyTxn(TxnRequest txn, StateView view, ReadExecutor.Records records) {

  /**
   * Thrown when a comparison needs a record that is not in memory. The read then restarts on a
   * lane. This happens at most once per read, so the cost of the exception is acceptable.
   */
  private static final class GaveUp extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GaveUp() {
      super(null, null, false, false);
    }
  }

  /**
   * Executes the transaction. On a thread that must not block, this method returns null in two
   * cases: the read is too large, or a required record is not in memory.
   */
  @Nullable TxnResult run(ResponseHeader header) {
    if (records.isShort() && comparedKeys() > Scale.count(ReadExecutor.SHORT_KEYS)) {
      return null;
    }
    boolean succeeded;
    try {
      succeeded = new Compares(view.keys(), this::fetch).hold(txn.compares());
    } catch (GaveUp e) {
      return null;
    }
    List<Operation> operations = succeeded ? txn.success() : txn.failure();
    ResponseHeader inner = ResponseHeader.ofRevision(view.state().revision());
    for (Operation operation : operations) {
      RangeReader.checkTxnRevision(
          range(operation).revision(), view.state().revision(), view.state().compactRevision());
    }
    List<OperationResult> results = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      RangeResult result = LocalRanges.read(range(operation), view, records, inner);
      if (result == null) {
        return null;
      }
      results.add(result);
    }
    return new TxnResult(header, succeeded, results);
  }

  /** Returns how many keys the transaction's range comparisons may visit. */
  private long comparedKeys() {
    long keys = 0;
    for (Compare compare : txn.compares()) {
      if (!compare.range().isSingle()) {
        keys += view.keys().count(compare.range(), IndexReader.LATEST);
      }
    }
    return keys;
  }

  private void fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    if (!records.fetch(mains, subs, count, into)) {
      throw new GaveUp();
    }
    for (int i = 0; i < count; i++) {
      if (!records.gathered(Objects.requireNonNull(into[i]).length())) {
        throw new GaveUp();
      }
    }
  }

  private static RangeRequest range(Operation operation) {
    if (operation instanceof RangeRequest range) {
      return range;
    }
    throw new InvariantViolation("a read-only transaction contains a write");
  }
}
