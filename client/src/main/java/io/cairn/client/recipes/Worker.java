// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Reason;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs the application's code while it holds something, such as a job. The thread is
 * interrupted at a loss. It keeps the JVM alive until the worker or its client is closed.
 */
@ThreadSafe
public final class Worker implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("io.cairn.client");
  private static final Pauses AFTER_FAILURES =
      new Pauses(Duration.ofMillis(20), Duration.ofSeconds(5));

  private final String name;
  private final Duration ttl;
  private final Function<Runnable, Term> acquire;
  private final Thread thread;
  private final CompletableFuture<Boolean> queued = new CompletableFuture<>();

  // Interrupts are sent under this monitor, so that none reaches a later term or a release.
  private final Object monitor = new Object();
  private @Nullable Term running;
  private boolean isReleasing;
  private volatile boolean isCutShort;
  private volatile boolean isClosed;

  /** Something that is held, and the code to run meanwhile. */
  interface Term {
    CompletableFuture<Void> lost();

    void run() throws Exception;

    /** Follows a run that nothing has interrupted. Returns whether to go on without a pause. */
    boolean finish(boolean hasFailed);

    void release();
  }

  private Worker(String name, Duration ttl, Function<Runnable, Term> acquire) {
    this.name = name;
    this.ttl = ttl;
    this.acquire = acquire;
    this.thread = Thread.ofPlatform().name("cairn-recipe").daemon(false).unstarted(this::work);
  }

  /**
   * Starts a worker, and waits until it has a place among the contenders. During an outage, the
   * wait ends after one TTL. A refusal, such as a missing permission, is thrown.
   *
   * @param acquire waits for the next term, and calls its argument when it has a place
   */
  static Worker start(String name, Duration ttl, Function<Runnable, Term> acquire) {
    Worker worker = new Worker(name, ttl, acquire);
    worker.thread.start();
    worker
        .queued
        .completeOnTimeout(false, TimeUnit.NANOSECONDS.convert(ttl), TimeUnit.NANOSECONDS)
        .exceptionally(refusal -> false)
        .join();
    if (worker.queued.isCompletedExceptionally()) {
      throw (RuntimeException) worker.queued.exceptionNow();
    }
    return worker;
  }

  /**
   * Interrupts the thread, and waits for at most one TTL until it has exited. What the thread holds
   * is released only when the application's code has returned.
   */
  @Override
  public void close() {
    synchronized (monitor) {
      isClosed = true;
      if (thread.equals(Thread.currentThread())) {
        return;
      }
      if (!isReleasing) {
        isCutShort = true;
        thread.interrupt();
      }
    }
    // An interrupt is a common reason to close something, so it must not end the wait.
    boolean isInterrupted = Thread.interrupted();
    try {
      if (!thread.join(ttl)) {
        LOG.log(Level.WARNING, name + " is closed, but has not returned after its interrupt");
      }
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() {
    for (int failures = 0; !isClosed; ) {
      try {
        if (serve(acquire.apply(() -> queued.complete(true)))) {
          failures = 0;
          continue;
        }
      } catch (RuntimeException e) {
        if (queued.completeExceptionally(e) || isClosed || isOfClosedClient(e)) {
          return;
        }
        LOG.log(Level.WARNING, name + " tries again after a failure", e);
      }
      if (!isClosed) {
        AFTER_FAILURES.sleep(failures++);
      }
    }
  }

  /** Runs one term, and returns whether to go on without a pause. */
  private boolean serve(Term term) {
    try {
      Throwable failure = run(term);
      if (failure != null) {
        LOG.log(isCutShort ? Level.DEBUG : Level.WARNING, name + " has failed", failure);
      }
      // Code that was interrupted may have returned early, so its work does not count as done.
      return isCutShort || term.finish(failure != null);
    } finally {
      term.release();
      synchronized (monitor) {
        isReleasing = false;
        isCutShort = false;
      }
    }
  }

  private @Nullable Throwable run(Term term) {
    synchronized (monitor) {
      running = term;
    }
    CompletableFuture<Void> lost = term.lost();
    try {
      var unused = lost.thenRun(() -> interrupt(term));
      if (!isClosed) {
        term.run();
      }
      return null;
    } catch (Throwable e) { // After an error too, another term is better than a silent end.
      return e;
    } finally {
      lost.cancel(false); // The release would otherwise start a thread to report itself.
      synchronized (monitor) {
        running = null;
        isReleasing = true;
        var unused = Thread.interrupted();
      }
    }
  }

  private void interrupt(Term term) {
    synchronized (monitor) {
      if (term.equals(running)) {
        isCutShort = true;
        thread.interrupt();
      }
    }
  }

  private static boolean isOfClosedClient(RuntimeException e) {
    return e instanceof CairnException failure
        && failure.reason() instanceof Reason.Stopped
        && !failure.isRetryable();
  }
}
