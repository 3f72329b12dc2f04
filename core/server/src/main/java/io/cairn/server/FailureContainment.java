// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Confines a fatal error to an embedded server, so that its JVM can continue.
 *
 * <p>To the cluster and the disk, the result looks like a halt. The failing thread never continues,
 * because a handler on its stack could acknowledge or write something. Nothing is flushed or freed,
 * because the state may be inconsistent.
 */
@ThreadSafe
public final class FailureContainment {
  /** A part may never stop if it needs the failing thread, or one of that thread's locks. */
  private static final long DISCONNECT_SECONDS_MAX = 5;

  private static final Executor THREADS =
      task -> Thread.ofPlatform().name("cairn-embedded").daemon().start(task);

  private final EventLog log;
  private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  private final CompletableFuture<Throwable> disconnected = new CompletableFuture<>();

  public FailureContainment(EventLog log) {
    this.log = log;
  }

  /** Starts a server on another thread, because the starting thread may be the one that fails. */
  public StartedServer start(Supplier<Server> servers) throws StartFailure {
    CompletableFuture<StartedServer> started = new CompletableFuture<>();
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    THREADS.execute(() -> {
      try {
        started.complete(StartedServer.start(() -> guarded(servers.get()), abandoned));
      } catch (StartFailure | RuntimeException | Error e) {
        started.completeExceptionally(e);
      }
    });
    try {
      var _ = CompletableFuture.anyOf(started, disconnected).get();
      if (!failed.isDone()) {
        return started.join();
      }
    } catch (ExecutionException e) {
      switch (started.exceptionNow()) {
        case RuntimeException unchecked -> throw unchecked;
        case Error error -> throw error;
        case Throwable refusal -> throw (StartFailure) refusal;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    abandoned.complete(null);
    awaitUnlessFailed(started.thenAcceptAsync(late -> late.server().stop(), THREADS));
    throw failed.isDone()
        ? new StartFailure(String.valueOf(failed.join().getMessage()), failed.join())
        : new StartFailure("the start was interrupted");
  }

  /** After a failure, closes the server's local clients and then tells the application. */
  public void whenFailed(Runnable closeClients, Consumer<Throwable> callback) {
    var _ =
        failed
            .thenCompose(_ -> bounded(closeClients))
            .thenCompose(_ -> disconnected)
            .thenAccept(failure -> THREADS.execute(() -> callback.accept(failure)));
  }

  /** Stops a server. If it has failed or fails meanwhile, this waits only until it is silent. */
  public void stop(Server server) {
    CompletableFuture<?> stopped =
        failed.isDone() ? disconnected : CompletableFuture.runAsync(server::stop, THREADS);
    awaitUnlessFailed(stopped);
    if (stopped.isCompletedExceptionally()) {
      throw new IllegalStateException("the server failed to stop", stopped.exceptionNow());
    }
  }

  private void awaitUnlessFailed(CompletableFuture<?> work) {
    CompletableFuture.anyOf(work, disconnected).handle((_, _) -> true).join();
  }

  private Server guarded(Server server) {
    ProcessExit exit =
        (what, cause) -> {
          try {
            contain(server, what, cause);
          } finally {
            parkForever();
          }
          throw new AssertionError("a failed thread has continued");
        };
    server.failWith(exit);
    return server;
  }

  private void contain(Server server, String what, Throwable cause) {
    server.freeze();
    Throwable failure = new IllegalStateException(what, cause);
    if (failed.complete(failure)) {
      log.log(EventLog.Level.FATAL, what, EventLog.field("error", cause));
      var _ = bounded(server::stop).thenRun(() -> disconnected.complete(failure));
    }
  }

  private static CompletableFuture<?> bounded(Runnable work) {
    return CompletableFuture.runAsync(work, THREADS)
        .orTimeout(DISCONNECT_SECONDS_MAX, TimeUnit.SECONDS)
        .handle((_, _) -> true);
  }

  private static void parkForever() {
    while (true) {
      LockSupport.park();
      var _ = Thread.interrupted();
    }
  }
}
