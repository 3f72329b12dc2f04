// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * The journal's response to an exchange. If the request was not accepted, only the field {@code
 * head} is valid.
 *
 * @param head the head after the append
 * @param receipt the receipt for this process's last append, which may belong to an earlier
 *     exchange
 * @param members the members that have contacted the journal recently
 * @param batches the batches with entries after the requested index, in log order. If this exchange
 *     appended a batch, the list ends before that batch. Batches may be missing if the log was
 *     trimmed concurrently
 */
public record Response(
    Verdict verdict, Head head, Receipt receipt, List<Presence> members, List<Batch> batches) {
  /** Whether the request took effect. */
  public enum Verdict {
    /**
     * The request was accepted. Its batch was not necessarily appended, because appends are
     * conditional.
     */
    ACCEPTED,
    /**
     * The request was refused. Either the journal has already seen a later exchange from this
     * member, or another process has used this member's ID (J4).
     */
    FENCED,
    /** The journal lacks entries that the member has seen (J5). */
    LOST,
    /** The journal belongs to another cluster. */
    OTHER_CLUSTER
  }

  /**
   * Confirms that a batch was appended at log index {@code first}, in the given term. {@code
   * sequence} identifies the exchange that carried the batch.
   */
  public record Receipt(long sequence, long first, long term) {
    /** The receipt for a process that has not appended any batch. */
    public static final Receipt NONE = new Receipt(0, 0, 0);
  }

  /**
   * A member's latest activity, as recorded in the journal.
   *
   * @param beat a heartbeat value, which changes at each exchange between the member and the
   *     journal
   * @param held the index of the last log entry that the member has
   * @param run the {@linkplain Request.Sender#run run} of the member's process
   */
  public record Presence(long member, long beat, long held, long run) {}

  /** A batch of encoded log entries, starting at index {@code first}. */
  public record Batch(long first, long term, Bytes data) {}
}
