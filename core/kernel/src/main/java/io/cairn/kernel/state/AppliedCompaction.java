// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import java.util.concurrent.CompletableFuture;

/**
 * A compaction that has been applied but has not yet freed the obsolete records.
 *
 * @param former the previous compact revision, -1 if there was none
 * @param revision the new compact revision
 * @param store holds the records
 */
public record AppliedCompaction(long former, long revision, StateStore store) {

  /** A hook that runs before a compaction frees records, for example to hash those records. */
  @FunctionalInterface
  public interface Witness {
    /**
     * Called before records are freed. Records with a revision above {@link #former} are kept until
     * the returned stage completes, normally or exceptionally.
     */
    CompletableFuture<?> beforeFreeing(AppliedCompaction compaction);
  }
}
