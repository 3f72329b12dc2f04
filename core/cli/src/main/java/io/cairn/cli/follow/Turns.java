// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A fair lock whose waiters block in the {@link Host}. It is not reentrant. */
@ThreadSafe
final class Turns {
  private final Queue<Object> waiting = new ConcurrentLinkedQueue<>();
  private final Signal left;

  Turns(Host host) {
    left = new Signal(host);
  }

  void take(Retries.Action action) throws ToolException, InterruptedException {
    var turn = new Object();
    waiting.add(turn);
    try {
      var _ = left.await(() -> turn.equals(waiting.peek()), Host.FOREVER);
      action.run();
    } finally {
      waiting.remove(turn);
      left.raise();
    }
  }
}
