// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/** An operation within a transaction. */
public sealed interface Operation
    permits RangeRequest, PutRequest, DeleteRequest, TxnRequest, Operation.Missing {
  /** An operation in which the client has set no request. */
  record Missing() implements Operation {}
}
