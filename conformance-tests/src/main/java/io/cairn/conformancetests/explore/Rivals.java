// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Mutation;
import java.util.List;

/** The threads that use an engine while the writer runs the steps of a race. */
interface Rivals extends AutoCloseable {
  /** The rivals outside a race. */
  Rivals NONE = () -> {};

  /** Called by the writer before each step of the race. */
  default void beforeStep() {}

  /** Called by the writer just before it commits a batch that leads to {@code next}. */
  default void committing(List<Mutation> batch, Contents next) {}

  /** Called while the engine reads the batch. */
  default void inCommit() {}

  /** Called by the writer when the commit has returned. */
  default void committed() {}

  /** Stops the threads, and throws their first failure. */
  @Override
  void close();
}
