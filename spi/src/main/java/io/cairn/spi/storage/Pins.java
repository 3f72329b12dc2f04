// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference count for a native object: the last user frees the object. Using a freed native
 * object would crash the process instead of throwing. Backends need this class for two reasons.
 * Views remain usable after their engine has failed (S7). Also, the process must not crash if a
 * caller violates S11 by closing the engine before its views.
 *
 * <p>The owner holds the first reference, called a pin, and releases that pin on close. An engine's
 * database is usually pinned by its views, and a view's snapshot is pinned by the view's reads and
 * cursors.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never, except in the release action.
 */
@ThreadSafe
final class Pins {
  /**
   * The reference count. Zero means that the object has been released permanently. Any thread may
   * update the count atomically.
   */
  private final AtomicInteger count = new AtomicInteger(1);

  /** Whether {@link #close} has been called. If so, {@link #pin} refuses new pins. */
  private final AtomicBoolean closed = new AtomicBoolean();

  private final Runnable release;

  /**
   * Creates the count with one pin, which the owner holds. {@code release} runs once, when the last
   * pin is released.
   */
  Pins(Runnable release) {
    this.release = release;
  }

  /**
   * Takes a pin, which keeps the object from being released.
   *
   * @return false if the owner has called {@link #close} or the object has been released; the
   *     caller holds no pin then
   */
  boolean pin() {
    int present = count.get();
    while (present > 0 && !closed.get()) {
      if (count.compareAndSet(present, present + 1)) {
        return true;
      }
      present = count.get();
    }
    return false;
  }

  /**
   * Releases the owner's pin. New pins are refused from now on, and the last {@link #unpin}
   * releases the object. Closing again does nothing.
   */
  void close() {
    if (closed.compareAndSet(false, true)) {
      unpin();
    }
  }

  /** Whether {@link #close} was called. */
  boolean isClosed() {
    return closed.get();
  }

  /** Releases a pin that the caller holds. */
  void unpin() {
    if (count.decrementAndGet() == 0) {
      release.run();
    }
  }
}
