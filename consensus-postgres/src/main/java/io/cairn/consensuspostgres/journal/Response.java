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
    /**
     * The request was refused. Either the journal has already seen a later exchange from this
     * member, or it has seen another process that runs as this member (J4).
     */
    FENCED,
    /** The journal lacks entries that the member has seen (J5). */
    LOST,
    /** The journal belongs to another cluster. */
    OTHER_CLUSTER
  }

  /**
   * Confirms that the batch sent in exchange {@code sequence} was appended in {@code term},
   * starting at index {@code first}.
   */
  public record Receipt(long sequence, long first, long term) {
    /** The receipt for a process that has not appended any batch. */
    public static final Receipt NONE = new Receipt(0, 0, 0);
  }

  /**
   * A member's latest activity, as recorded in the journal.
   *
   * @param beat a value that changes with each of the member's exchanges
   * @param held the index up to which the member holds the log
   */
  public record Presence(long member, long beat, long held) {}

  /** A batch of encoded log entries, starting at index {@code first}. */
  public record Batch(long first, long term, Bytes data) {}
}
