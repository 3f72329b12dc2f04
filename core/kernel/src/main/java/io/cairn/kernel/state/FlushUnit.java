// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.storage.Mutation;
import java.util.List;

/**
 * A published state that waits to be flushed to the engine. The unit identifies its records only by
 * their position in the recent log. The records can therefore be flushed and freed before the unit
 * itself is processed.
 *
 * @param end the position in the recent log at which the state's records end
 * @param putBytes that of the state's key index
 * @param mutations the mutations since the previous state. They change the small tables or delete
 *     compacted records
 * @param commandBytes the size of the commands since the previous state
 * @param operations the number of revisions and mutations since the previous state
 * @param mutationBytes the estimated memory of the mutations
 */
record FlushUnit(
    long appliedIndex,
    long appliedTerm,
    long revision,
    long compactRevision,
    long end,
    long putBytes,
    List<Mutation> mutations,
    long commandBytes,
    long operations,
    long mutationBytes,
    long sequence) {
  /** The estimated memory of a small change, such as a lease grant, without its value. */
  private static final long MUTATION_BYTES = 256;

  static FlushUnit of(
      State state,
      long previousRevision,
      List<Mutation> mutations,
      long commandBytes,
      long sequence) {
    long mutationBytes = MUTATION_BYTES * mutations.size();
    for (Mutation mutation : mutations) {
      mutationBytes += mutation instanceof Mutation.Put put ? put.value().length() : 0;
    }
    return new FlushUnit(
        state.appliedIndex(),
        state.appliedTerm(),
        state.revision(),
        state.compactRevision(),
        state.recent().end(),
        state.index().putBytes(),
        mutations,
        commandBytes,
        mutations.size() + state.revision() - previousRevision,
        mutationBytes,
        sequence);
  }
}
