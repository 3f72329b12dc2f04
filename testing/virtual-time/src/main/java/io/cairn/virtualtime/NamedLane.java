// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Lane;
import java.util.concurrent.Executor;

/** A lane whose tasks go to an executor of the test, such as the {@code add} of a list. */
public record NamedLane(String name, Executor executor) implements Lane {
  /** Returns a lane that runs each task at once, on the submitting thread. */
  public static Lane direct(String name) {
    return new NamedLane(name, Runnable::run);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(task);
  }
}
