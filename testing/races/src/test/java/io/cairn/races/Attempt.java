// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.rmi.TestStatusObserver;

/**
 * Runs one schedule, and abandons its threads at the first failure. Fray would try to terminate
 * them, which can hang on an uninterruptible wait.
 */
final class Attempt implements TestStatusObserver {
  private final ThreadGroup group = new ThreadGroup("schedule");
  private final CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();

  /** Returns the failure, or null if the schedule passes. */
  @Nullable Throwable run(TestRunner runner) {
    runner.getConfig().getTestStatusObservers().add(this);
    Throwable failure =
        outcome.completeAsync(runner::run, Thread.ofPlatform().group(group).daemon()::start).join();
    return failure == null ? null : new AssertionError(failure + positions(), failure);
  }

  /** Lists where the threads are in Cairn's code, apart from idle lanes. */
  private String positions() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> {
          List<StackTraceElement> own =
              Stream.of(stack)
                  .filter(frame -> frame.getClassName().matches("io\\.cairn\\.(?!races)[^/]*"))
                  .limit(6)
                  .toList();
          if (group.equals(thread.getThreadGroup())
              && !own.isEmpty()
              && !own.getFirst().getMethodName().equals("idle")) {
            text.append("\nthread ").append(thread.getName());
            own.forEach(frame -> text.append("\n  at ").append(frame));
          }
        });
    return text.toString();
  }

  @Override
  public void onReportError(Throwable failure) {
    outcome.complete(failure);
    // All other threads of the schedule wait for their turn, which never comes.
    new Semaphore(0).acquireUninterruptibly();
  }

  @Override
  public void onExecutionStart() {}

  @Override
  public void onExecutionDone(@Nullable Throwable failure) {}

  @Override
  public void saveToReportFolder(Path directory) {}
}
