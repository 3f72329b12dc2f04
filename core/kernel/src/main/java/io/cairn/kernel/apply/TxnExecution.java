// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.range.RangeReader;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes a transaction with writes, in three passes as in etcd. The first pass evaluates all
 * comparisons on the state before the transaction. The second validates the selected operations, so
 * that either all or none take effect. The third executes them.
 */
@OnLane("apply")
final class TxnExecution {
  /** The headers of nested transactions are empty. */
  private static final ResponseHeader BARE = ResponseHeader.ofRevision(0);

  private final KeySpace keys;
  private final Compares compares;

  TxnExecution(KeySpace keys) {
    this.keys = keys;
    this.compares = keys.compares();
  }

  /**
   * Executes the transaction. If this method throws {@link StoreException}, nothing has changed.
   */
  TxnResult run(TxnRequest txn, KeySpace.HeaderSource headers) {
    Path path = choose(txn);
    check(path);
    List<OperationResult> results = execute(path);
    return new TxnResult(headers.of(keys.visibleRevision()), path.succeeded(), results);
  }

  /**
   * The branch that a transaction takes.
   *
   * @param nested the branches that the nested transactions take, in order
   */
  private record Path(boolean succeeded, List<Operation> operations, List<Path> nested) {}

  private Path choose(TxnRequest txn) {
    boolean succeeded = compares.hold(txn.compares());
    List<Operation> operations = succeeded ? txn.success() : txn.failure();
    List<Path> nested = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation instanceof TxnRequest inner) {
        nested.add(choose(inner));
      }
    }
    return new Path(succeeded, operations, nested);
  }

  /** Validates the operations in order and reports the first error, as etcd does. */
  private void check(Path path) {
    int nested = 0;
    for (Operation operation : path.operations()) {
      switch (operation) {
        case PutRequest put -> keys.check(put);
        case RangeRequest range ->
            RangeReader.checkTxnRevision(range.revision(), keys.revision(), keys.compactRevision());
        case TxnRequest _ -> check(path.nested().get(nested++));
        case Operation.Missing _ -> throw missing();
        case DeleteRequest _ -> {
          // A delete cannot fail.
        }
      }
    }
  }

  private List<OperationResult> execute(Path path) {
    List<OperationResult> results = new ArrayList<>(path.operations().size());
    int nested = 0;
    for (Operation operation : path.operations()) {
      results.add(
          switch (operation) {
            case RangeRequest range ->
                keys.read(range, ResponseHeader.ofRevision(keys.visibleRevision()));
            case PutRequest put -> keys.put(put, ResponseHeader.ofRevision(keys.revision() + 1));
            case DeleteRequest delete -> keys.delete(delete, ResponseHeader::ofRevision);
            case TxnRequest _ -> {
              Path inner = path.nested().get(nested++);
              yield new TxnResult(BARE, inner.succeeded(), execute(inner));
            }
            case Operation.Missing _ -> throw missing();
          });
    }
    return results;
  }

  private static InvariantViolation missing() {
    return new InvariantViolation("a proposed transaction contains an empty operation");
  }
}
