// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;

/** A request to another member's kernel. Most requests go to the leader. */
public sealed interface PeerRequest {
  /**
   * Renews a lease.
   *
   * @param vouchedTerm as consensus reported it on {@code sender}, after the client's request
   */
  record KeepAlive(long lease, long sender, long vouchedTerm) implements PeerRequest {}

  /**
   * Queries the remaining time of a lease.
   *
   * @param keys whether to return its keys too
   */
  record TimeToLive(long lease, boolean keys) implements PeerRequest {}

  /** Promotes a learner to a voter. */
  record Promote(long member) implements PeerRequest {}

  /** Requests the hash of all data at {@code revision}. */
  record ContentHash(long revision) implements PeerRequest {}

  /**
   * Requests the hash of the records that a compaction to {@code compactRevision} retains. The
   * window begins at {@code from}, and ends after {@code lastRevision} or about {@code bytes}.
   */
  record WindowHash(long compactRevision, RevisionKey from, long lastRevision, long bytes)
      implements PeerRequest {
    /** The revision that a member must have applied. */
    public long neededRevision() {
      return Math.max(compactRevision, lastRevision);
    }
  }

  /**
   * Tells the receiver that all members have equal records before {@code next}.
   *
   * @param lastRevision where the pass ends; 0 if there is no pass to continue
   * @param equalMillis when the whole store was last found equal; 0 if unknown
   */
  record Compared(RevisionKey next, long lastRevision, long equalMillis) implements PeerRequest {}

  /** Asks whether the member's storage engine is free of known damage. */
  record Soundness() implements PeerRequest {}

  /** Asks whether the member serves promptly. */
  record Serving() implements PeerRequest {}

  /** Asks whether the store fits into the member's quota. */
  record Fits() implements PeerRequest {
    /** The reason with which a member says no. */
    public static final Reason REFUSAL =
        new Reason.Refused(
            Refusal.FAILED_PRECONDITION,
            "the store exceeds the learner's quota; restart the learner with a larger"
                + " --quota-backend-bytes. A backend without compression needs more");
  }

  /** Tells the receiver that its data at {@code revision} differs from the data of a majority. */
  record Contradicted(long revision) implements PeerRequest {}

  /** Requests the member's limits on key index size and lease count. */
  record MemoryLimits() implements PeerRequest {}

  /** Asks for what only the member itself has observed. The server defines the content. */
  record Inspect(Bytes content) implements PeerRequest {}

  /**
   * Tells the leader that the in-flight command with {@code requestId} belongs to a traced request.
   *
   * @param context the trace context
   */
  record Trace(long requestId, String context) implements PeerRequest {}
}
