// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Supplier;

/**
 * Tracks whether a view is open, and releases its snapshot after its last read and its last cursor.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never, except in the release action. <b>Failure.</b>
 * {@link StorageException.Refused} once the view is closed.
 */
@ThreadSafe
public final class ViewLifecycle {
  private static final String CLOSED = "the view is closed";

  private final Pins pins;

  /** {@code release} runs once, when the view is closed and nothing uses it any more. */
  public ViewLifecycle(Runnable release) {
    pins = new Pins(release);
  }

  /** Keeps the snapshot from being released until {@link #unpin} is called. */
  public void pin() {
    if (!pins.pin()) {
      throw new StorageException.Refused(CLOSED);
    }
  }

  /** Releases one reference to the snapshot. */
  public void unpin() {
    pins.unpin();
  }

  /** Pins the snapshot and opens a cursor, which must call {@link #unpin} when it is closed. */
  public Cursor cursor(Supplier<Cursor> opener) {
    pin();
    try {
      return opener.get();
    } catch (RuntimeException | Error e) {
      unpin();
      throw e;
    }
  }

  /** Throws if the view is closed. */
  public void requireOpen() {
    if (pins.isClosed()) {
      throw new StorageException.Refused(CLOSED);
    }
  }

  /** Refuses all later reads. Closing again does nothing. */
  public void close() {
    pins.close();
  }
}
