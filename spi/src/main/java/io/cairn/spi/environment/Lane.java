// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/**
 * A serial queue of tasks (X2, X3).
 *
 * <p><b>Threads.</b> Any thread may submit tasks. <b>Blocking.</b> Submitting never blocks. The
 * queue itself is unbounded; callers must limit how many tasks they submit. A typical caller puts
 * its work in a bounded inbox, and submits a single task to drain the inbox.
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
