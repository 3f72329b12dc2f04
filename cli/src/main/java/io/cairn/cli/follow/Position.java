// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The newest revision that is known to have been replayed. */
@ThreadSafe
final class Position {
  private long revision;

  synchronized long revision() {
    return revision;
  }

  synchronized void advance(long replayed) {
    revision = replayed;
    notifyAll();
  }

  synchronized void await(long wanted) throws InterruptedException {
    while (revision < wanted) {
      wait();
    }
  }

  /** Returns whether {@code wanted} was replayed in time. */
  synchronized boolean await(long wanted, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (revision < wanted && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return revision >= wanted;
  }
}
