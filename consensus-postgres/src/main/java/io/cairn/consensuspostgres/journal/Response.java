// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * The journal's response to an exchange. If the request was not accepted, only the head is valid.
 *
 * @param head the head after the append
 * @param receipt the last append of this process, in this exchange or an earlier one
 * @param members the members that have made an exchange recently
 * @param batches the batches that end after the requested index and before the append, in log
 *     order. A concurrent trim may leave a gap
 */
public record Response(
    Verdict verdict, Head head, Receipt receipt, List<Presence> members, List<Batch> batches) {
  /** Whether the request took effect. */
  public enum Verdict {
    /** The request took effect. Its batch was appended only if the batch's condition held. */
    ACCEPTED,
    /** The journal has recorded a later exchange or another process of the member (J4). */
    FENCED,
    /** The journal lacks entries that the member has seen (J5). */
    LOST,
    /** The journal belongs to another cluster. */
    OTHER_CLUSTER
  }

  /** The batch of exchange {@code sequence} begins at index {@code first}, in {@code term}. */
  public record Receipt(long sequence, long first, long term) {
    /** The process has appended nothing. */
    public static final Receipt NONE = new Receipt(0, 0, 0);
  }

  /**
   * The presence of a member.
   *
   * @param beat a value that changes with each of the member's exchanges
   * @param held the index up to which the member holds the log
   */
  public record Presence(long member, long beat, long held) {}

  /** The encoded entries from index {@code first} on. */
  public record Batch(long first, long term, Bytes data) {}
}
