// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/** An operation within a transaction. */
public sealed interface Operation
    permits RangeRequest, PutRequest, DeleteRequest, TxnRequest, Operation.Missing {
  /** An empty operation: the client did not set any of its request fields. */
  record Missing() implements Operation {}
}
