// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/**
 * A serial queue of tasks (X2, X3).
 *
 * <p><b>Threads.</b> Any thread may submit tasks. <b>Blocking.</b> Submitting never blocks. The
 * queue itself is unbounded; callers bound their tasks, typically by scheduling one drain task for
 * a bounded inbox.
 */
@ThreadSafe
public interface Lane {
  /** The lane's name, which appears in metrics and thread names. */
  String name();

  /**
   * Runs {@code task} after all previously submitted tasks. The task is ignored if the lane has
   * stopped.
   */
  void execute(Runnable task);
}
