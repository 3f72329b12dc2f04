// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.MessageWriter;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.List;

/** Encodes key-value operations as etcd's request messages, which {@code KvRequests} decodes. */
final class OperationCodec {
  private static final int OP_RANGE = 1;
  private static final int OP_PUT = 2;
  private static final int OP_DELETE = 3;
  private static final int OP_TXN = 4;

  private static final int TXN_COMPARE = 1;
  private static final int TXN_SUCCESS = 2;
  private static final int TXN_FAILURE = 3;

  private static final int COMPARE_VALUE = 7;
  private static final int COMPARE_RANGE_END = 64;

  private OperationCodec() {}

  static void write(MessageWriter out, Operation operation) {
    switch (operation) {
      case PutRequest put -> {
        out.flag(6, put.ignoreLease());
        out.flag(5, put.ignoreValue());
        out.flag(4, put.prevKv());
        out.number(3, put.lease());
        out.bytes(2, put.value());
        out.bytes(1, put.key());
      }
      case DeleteRequest delete -> {
        out.flag(3, delete.prevKv());
        out.bytes(2, delete.range().end());
        out.bytes(1, delete.range().key());
      }
      case RangeRequest range -> {
        out.number(13, range.maxCreateRevision());
        out.number(12, range.minCreateRevision());
        out.number(11, range.maxModRevision());
        out.number(10, range.minModRevision());
        out.flag(9, range.countOnly());
        out.flag(8, range.keysOnly());
        out.flag(7, range.serializable());
        out.constant(6, range.target());
        out.constant(5, range.order());
        out.number(4, range.revision());
        out.number(3, range.limit());
        out.bytes(2, range.range().end());
        out.bytes(1, range.range().key());
      }
      case TxnRequest txn -> {
        writeBranch(out, TXN_FAILURE, txn.failure());
        writeBranch(out, TXN_SUCCESS, txn.success());
        for (int i = txn.compares().size() - 1; i >= 0; i--) {
          long end = out.size();
          write(out, txn.compares().get(i));
          out.message(TXN_COMPARE, end);
        }
      }
      case Operation.Missing _ -> {
        // No field is set, so nothing is written.
      }
    }
  }

  private static void writeBranch(MessageWriter out, int branch, List<Operation> operations) {
    for (int i = operations.size() - 1; i >= 0; i--) {
      Operation op = operations.get(i);
      long end = out.size();
      if (!(op instanceof Operation.Missing)) {
        write(out, op);
        out.message(kind(op), end);
      }
      out.message(branch, end);
    }
  }

  private static int kind(Operation op) {
    return switch (op) {
      case RangeRequest _ -> OP_RANGE;
      case PutRequest _ -> OP_PUT;
      case DeleteRequest _ -> OP_DELETE;
      case TxnRequest _ -> OP_TXN;
      case Operation.Missing _ -> 0;
    };
  }

  private static void write(MessageWriter out, Compare compare) {
    out.bytes(COMPARE_RANGE_END, compare.range().end());
    switch (compare.operand()) {
      case Compare.Operand.Numeric(Compare.Target kind, long value) -> {
        if (operandField(kind) != 0) {
          out.presentNumber(operandField(kind), value);
        }
      }
      case Compare.Operand.Value(Bytes value) -> out.presentBytes(COMPARE_VALUE, value);
      case Compare.Operand.None _ -> {
        // No field is set, so nothing is written.
      }
    }
    out.bytes(3, compare.range().key());
    out.constant(2, compare.target());
    out.constant(1, compare.result());
  }

  /** The field number of a comparison's numeric operand; 0 if the operand is not numeric. */
  private static int operandField(Compare.Target kind) {
    return switch (kind) {
      case VERSION -> 4;
      case CREATE -> 5;
      case MOD -> 6;
      case LEASE -> 8;
      case VALUE, UNKNOWN -> 0;
    };
  }
}
