// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.util.List;

/** The response of a kernel to a {@link PeerRequest}. */
public sealed interface PeerResponse {
  /**
   * The response to a lease keep-alive.
   *
   * @param ttlSeconds the time until the lease expires; 0 if the lease does not exist
   */
  record KeptAlive(long ttlSeconds) implements PeerResponse {}

  /**
   * The remaining time of a lease.
   *
   * @param ttlSeconds the time until the lease expires; -1 if the lease does not exist
   */
  record TimeToLive(long ttlSeconds, long grantedTtlSeconds, List<Bytes> keys)
      implements PeerResponse {
    /** Copies the list. */
    public TimeToLive {
      keys = List.copyOf(keys);
    }
  }

  /**
   * The learner is a voter now.
   *
   * @param index the index of the entry that promoted the learner
   */
  record Promoted(long index) implements PeerResponse {}

  /**
   * The hash of a window, or of all data.
   *
   * @param compactRevision the compact revision for which the hash was computed
   */
  record Hash(int hash, long compactRevision) implements PeerResponse {}

  /**
   * A member's memory limits.
   *
   * @param indexBytes the maximum size of the key index
   * @param leases the maximum number of leases
   */
  record MemoryLimits(long indexBytes, long leases) implements PeerResponse {}

  /** As far as the member knows, its storage engine is undamaged. */
  record Sound() implements PeerResponse {}

  /**
   * The response to {@link PeerRequest.Serving}.
   *
   * @param isPrompt whether the member's linearizable reads are quick
   * @param offersToLead whether the member keeps up, and a majority responds to it quickly
   * @param renews whether the member leads, and can renew leases
   * @param vouchedTerm as consensus reported it after the request had arrived
   */
  record Serving(boolean isPrompt, boolean offersToLead, boolean renews, long vouchedTerm)
      implements PeerResponse {}

  /** The response to {@link PeerRequest.Inspect}. */
  record Inspected(Bytes content) implements PeerResponse {}

  /** A final refusal; another attempt would have the same result. */
  record Refused(Reason reason) implements PeerResponse {}

  /** The sender should try again, because this member does not lead or cannot decide yet. */
  record NotNow() implements PeerResponse {}
}
