// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether an engine is usable, failed or closed (S7, S11). This class also serializes the
 * engine's writes. It releases the engine's resources once the engine and all views are closed.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> {@link #write}, {@link #lock} and {@link #close} wait
 * for the current writer. <b>Failure.</b> {@link StorageException.Refused} once the engine has
 * failed or is closed.
 */
@ThreadSafe
public final class EngineLifecycle {
  private static final String CLOSED = "the engine is closed";

  private final Pins pins;

  /** The lock is fair, so that commits are not starved while the engine reclaims space in steps. */
  private final ReentrantLock writing = new ReentrantLock(true);

  /** The reason why all work is refused, or null. Written under the lock, read by any thread. */
  private volatile @Nullable String refusal;

  /**
   * Creates the lifecycle with one pin (a counted reference), which the engine holds. {@code
   * release} runs once, when the last pin is released.
   */
  public EngineLifecycle(Runnable release) {
    this.pins = new Pins(release);
  }

  /**
   * Runs a commit or a barrier under the write lock. If the operation throws, all later work is
   * refused.
   *
   * @param what the name of the operation. If the operation fails, later error messages mention
   *     this name
   */
  public <E extends Exception> void write(String what, Write<E> write) throws E {
    lock();
    boolean succeeded = false;
    try {
      write.run();
      succeeded = true;
    } finally {
      if (!succeeded) {
        refusal = "an earlier " + what + " failed; reopen the engine";
      }
      unlock();
    }
  }

  /**
   * Pins the engine's resources and opens a view. The view must call {@link #unpin} when it is
   * closed.
   */
  public <E extends Exception> StorageView view(ViewOpener<E> opener) throws E {
    pin();
    StorageView view = null;
    try {
      view = opener.open();
      return view;
    } finally {
      if (view == null) {
        unpin();
      }
    }
  }

  /**
   * Takes the write lock. Unlike {@link #write}, this method does not mark the engine as failed if
   * the caller's operation throws.
   */
  public void lock() {
    writing.lock();
    String why = refusal;
    if (why != null) {
      writing.unlock();
      throw new StorageException.Refused(why);
    }
  }

  /** Releases the write lock. */
  public void unlock() {
    writing.unlock();
  }

  /** Prevents the engine's resources from being released until {@link #unpin} is called. */
  public void pin() {
    requireUsable();
    if (!pins.pin()) {
      throw new StorageException.Refused(CLOSED);
    }
  }

  /** Releases one reference to the engine's resources. */
  public void unpin() {
    pins.unpin();
  }

  /** Throws if the engine has failed or is closed. */
  public void requireUsable() {
    String why = refusal;
    if (why != null) {
      throw new StorageException.Refused(why);
    }
  }

  /**
   * Waits for the current writer, refuses all later work, runs {@code stop}, and releases the
   * engine's pin. Later calls do nothing.
   */
  public <E extends Exception> void close(Write<E> stop) throws E {
    writing.lock();
    try {
      if (CLOSED.equals(refusal)) {
        return;
      }
      refusal = CLOSED;
    } finally {
      writing.unlock();
    }
    try {
      stop.run();
    } finally {
      unpin();
    }
  }

  /**
   * An operation that modifies the engine. {@code E} is the exception type of the underlying
   * storage library.
   */
  @FunctionalInterface
  public interface Write<E extends Exception> {
    /** Runs the operation. */
    void run() throws E;
  }

  /** Opens a view. {@code E} is the exception type of the underlying storage library. */
  @FunctionalInterface
  public interface ViewOpener<E extends Exception> {
    /** Returns the new view. */
    StorageView open() throws E;
  }
}
