// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** How far the replay has come. */
@ThreadSafe
final class Position {
  private record Stall(long revision, String cause) {}

  private final Signal advanced;

  // The replay writes these, and the other tasks read them.
  private volatile long revision;
  private volatile Stall stall = new Stall(0, "");
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong valueBytes = new AtomicLong();

  Position(Host host) {
    advanced = new Signal(host);
  }

  /** The newest revision that is known to have been replayed. */
  long revision() {
    return revision;
  }

  /** The newest revision that this run may have written. */
  long sent() {
    return sent.get();
  }

  /** The size of all values that this run has sent. */
  long valueBytes() {
    return valueBytes.get();
  }

  void sending(Revision next) {
    sent.accumulateAndGet(next.number(), Math::max);
    valueBytes.addAndGet(next.valueBytes());
  }

  /** Records why the target refuses a revision, and returns whether that is news. */
  boolean stall(long refused, String cause) {
    Stall before = stall;
    stall = new Stall(refused, cause);
    return !stall.equals(before);
  }

  /** Returns why the target refuses a revision that has not been replayed yet. */
  Optional<String> findStall() {
    return Optional.of(stall).filter(last -> last.revision() > revision).map(Stall::cause);
  }

  void advance(long replayed) {
    revision = replayed;
    advanced.raise();
  }

  void await(long wanted) throws InterruptedException {
    var _ = await(wanted, Host.FOREVER);
  }

  /** Returns whether {@code wanted} was replayed in time. */
  boolean await(long wanted, Duration timeout) throws InterruptedException {
    return advanced.await(() -> revision >= wanted, timeout);
  }
}
