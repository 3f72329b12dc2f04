// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The request that a member sends in one exchange (round trip) with the journal.
 *
 * @param sequence a number that increases with each request that the process sends
 * @param epoch the newest epoch that the member has seen, 0 for none
 * @param seen the highest index that the member knows to be committed
 * @param held the index after which the returned batches should start
 * @param bytesMax a soft limit on the response size. The batch that reaches the limit is the last
 *     one returned; 0 requests no batches
 * @param isWaiting whether the process has not yet seen the journal free of doubt. Its batch is
 *     then appended only if the journal is in doubt (J8)
 */
public record Request(
    Sender sender,
    long sequence,
    long epoch,
    long seen,
    long held,
    int bytesMax,
    @Nullable Append append,
    boolean isWaiting) {
  /**
   * Identifies the member process that sends a request.
   *
   * @param boot how many times the member has been started
   * @param run a random number that distinguishes this process from any process that runs on a copy
   *     of its data directory
   */
  public record Sender(long cluster, long member, long boot, long run) {}

  /**
   * A batch of {@code count} entries to append.
   *
   * @param ifEmpty whether the batch is appended only to an empty log
   * @param ifTerm the term that must be current for the append to succeed, or 0 for any term. If a
   *     term is given, the batch begins the next term
   * @param leader the leader of the new term
   */
  public record Append(int count, Bytes data, boolean ifEmpty, long ifTerm, long leader) {}
}
