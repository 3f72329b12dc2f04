// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletionStage;

/** The service that reads and writes keys (V6-V10). */
@ThreadSafe
public interface KvService {
  /** The usual value of {@link #txnElementsMax}. */
  int TXN_ELEMENTS_MAX = 65_536;

  /** Reads a range. */
  CompletionStage<RangeResult> range(Caller caller, RangeRequest request);

  /**
   * Reads a range of any length. Unless the memory of the call is unbounded, a long result may be
   * delivered in parts.
   */
  CompletionStage<? extends RangeAnswer> rangeOfAnyLength(Caller caller, RangeRequest request);

  /** Reads a range in parts, all at one revision; see {@link RangeStream}. */
  CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request);

  /**
   * Estimates the size of a range in this member's local state. Permissions are checked as for a
   * serializable read. The work is bounded, regardless of the number of keys.
   */
  CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request);

  /**
   * Measures a range and its history exactly, in this member's local state. Permissions are checked
   * as for a serializable read. No value is read; the time is proportional to the number of records
   * in the range.
   */
  CompletionStage<Footprint> usage(Caller caller, Footprint.Request request);

  /** Sets a key. */
  CompletionStage<PutResult> put(Caller caller, PutRequest request);

  /** Deletes a range. */
  CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request);

  /** Executes a transaction. */
  CompletionStage<TxnResult> txn(Caller caller, TxnRequest request);

  /**
   * The maximum total number of comparisons and operations in a transaction, including nested ones.
   * An element can take only two bytes on the wire, but more than a hundred bytes once decoded. A
   * transport therefore stops decoding at this limit, and responds with {@link
   * Reason.TooManyOperations}.
   */
  int txnElementsMax();

  /** Compacts the history. */
  CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request);
}
