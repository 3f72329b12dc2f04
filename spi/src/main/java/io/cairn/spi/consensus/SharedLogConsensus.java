// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletionStage;

/**
 * An engine whose members share one external log. Commits need no majority, so any single member
 * can serve requests. A member's data directory is only a cache.
 */
@ThreadSafe
public interface SharedLogConsensus extends Consensus {
  /**
   * Returns how long {@code member} has been silent, or 0 if that is unknown. The result excludes
   * any time during which the local member could not reach the shared log.
   */
  long silentNanos(long member);

  /**
   * Distinguishes a copy of the log from its original, which has the same cluster id. The number is
   * not negative, and changes when the engine finds that its log may be a copy. Each branch is
   * archived separately. The result is valid while this member leads.
   */
  long branch();

  /**
   * Reports that the data of a member has diverged. If the log holds a snapshot, that member may
   * have stored it, so the leader must replace the snapshot before any member loads one. This
   * method may be called before {@link #start}.
   *
   * @return a stage that completes when the report would survive a crash of this member
   */
  CompletionStage<Void> distrustSnapshot();
}
