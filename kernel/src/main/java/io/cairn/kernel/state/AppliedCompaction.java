// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import java.util.concurrent.CompletableFuture;

/**
 * A compaction that has been applied, but whose records have not been freed yet.
 *
 * @param former the previous compact revision, -1 if there was none
 * @param revision the new compact revision
 * @param store holds the records
 */
public record AppliedCompaction(long former, long revision, StateStore store) {

  /** Runs before the records of a compaction are freed, for example to hash them. */
  @FunctionalInterface
  public interface Witness {
    /**
     * Returns a stage that delays the freeing of records. Records above {@link #former} are freed
     * only after the stage has completed, normally or exceptionally.
     */
    CompletableFuture<?> beforeFreeing(AppliedCompaction compaction);
  }
}
