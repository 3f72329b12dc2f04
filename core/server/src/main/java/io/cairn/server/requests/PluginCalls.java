// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.LazyLane;
import io.cairn.server.plugins.PluginException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Confines the calls into one plugin, so that its faults fail only single requests. That is rule I8
 * of interceptors, and rule R6 of routes.
 *
 * <p>Each plugin has its own workers. They are platform threads, because a virtual thread in an
 * endless loop would occupy a carrier that the whole process shares.
 */
@ThreadSafe
final class PluginCalls {
  static final int WORKERS = 16;
  static final int QUEUED_MAX = 16_384;
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * What the plugins of a member share. The lane runs their timeouts and writes their failures to
   * the log.
   */
  record Environment(Scheduler scheduler, LazyLane lane, TimeSource time, EventLog log) {}

  /** How a call ended. */
  enum Outcome {
    OK,
    REFUSED,
    FAILED,
    TIMED_OUT,
    OVERLOADED
  }

  private final String kind;
  private final String name;
  private final Extension part;
  private final long timeoutNanos;
  private final Environment environment;
  private final ThreadPoolExecutor workers;
  private final Map<Outcome, LongAdder> counts = new EnumMap<>(Outcome.class);

  // Any thread may claim the next log line, by compare-and-set.
  private final AtomicLong loggedNanos;

  PluginCalls(String kind, String name, Extension part, Duration timeout, Environment environment) {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("its timeout must be positive, not '" + timeout + "'");
    }
    this.kind = kind;
    this.name = name;
    this.part = part;
    this.timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    this.environment = environment;
    this.loggedNanos = new AtomicLong(environment.time.nanos() - LOG_INTERVAL_NANOS);
    this.workers =
        new ThreadPoolExecutor(
            WORKERS,
            WORKERS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(QUEUED_MAX),
            task -> {
              Thread thread =
                  Thread.ofPlatform().name("cairn-plugin-" + name).daemon().unstarted(task);
              thread.setContextClassLoader(part.getClass().getClassLoader());
              return thread;
            });
    workers.allowCoreThreadTimeOut(true);
    Stream.of(Outcome.values()).forEach(outcome -> counts.put(outcome, new LongAdder()));
  }

  static MetricSource metricsOf(List<PluginCalls> plugins) {
    return sink -> {
      MetricSink.Values calls =
          sink.counter("cairn_plugin_calls_total", "Calls of interceptors and routes, by outcome.");
      for (PluginCalls plugin : plugins) {
        for (Outcome outcome : Outcome.values()) {
          calls.add(
              plugin.counterOf(outcome).sum(),
              "kind",
              plugin.kind,
              "plugin",
              plugin.name,
              "outcome",
              outcome.name().toLowerCase(Locale.ROOT));
        }
      }
    };
  }

  String name() {
    return name;
  }

  /** Starts the plugin's part, and returns the action that stops it. */
  Runnable start(StoreService store) {
    try {
      part.start(store);
    } catch (RuntimeException | LinkageError e) {
      throw new PluginException(this + " cannot start", e);
    }
    return () -> {
      workers.shutdownNow().forEach(queued -> ((Future<?>) queued).cancel(false));
      part.stop();
    };
  }

  /**
   * Calls the plugin on this thread. The result always completes, and fails only with a {@link
   * StoreException}.
   *
   * @param code gets the executor for blocking work
   */
  <R> CompletableFuture<R> call(
      Function<Executor, CompletionStage<? extends R>> code, Errors errors) {
    Call<R> call = new Call<>(errors);
    try {
      var _ = code.apply(call).whenComplete(call::finish);
    } catch (Throwable failure) {
      call.finish(null, failure);
    }
    if (!call.result.isDone()) {
      Scheduler.Cancellable timer =
          environment.scheduler.after(timeoutNanos, environment.lane.get(), call::expire);
      var _ = call.result.whenComplete((_, _) -> timer.cancel());
    }
    return call.result;
  }

  @Override
  public String toString() {
    return "the " + kind + " '" + name + "'";
  }

  private LongAdder counterOf(Outcome outcome) {
    return Objects.requireNonNull(counts.get(outcome));
  }

  private void report(Throwable failure) {
    long now = environment.time.nanos();
    long logged = loggedNanos.get();
    if (now - logged >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(logged, now)) {
      StringWriter trace = new StringWriter();
      failure.printStackTrace(new PrintWriter(trace));
      environment.lane.execute(() ->
          environment.log.error(
              "a request failed in a plugin; report this to the plugin's author",
              field("plugin", name),
              field("error", trace.toString())));
    }
  }

  /**
   * The errors that clients get.
   *
   * @param isRefusal whether the client may see an error that the plugin throws
   * @param failed the error if the plugin throws anything else. The exception itself may hold a
   *     secret
   * @param timedOut the error if the plugin exceeds its timeout
   */
  record Errors(Predicate<Reason> isRefusal, Reason failed, Reason timedOut) {}

  /** One call, and the tasks that it has given to the workers. */
  private final class Call<R> implements Executor {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final Errors errors;

    // The plugin and the timer race for this flag. A worker that wins continues into the store, and
    // must not be interrupted there.
    private final AtomicBoolean isDecided = new AtomicBoolean();

    Call(Errors errors) {
      this.errors = errors;
    }

    @Override
    public void execute(Runnable work) {
      Task task = new Task(work);
      tasks.add(task);
      try {
        workers.execute(task);
      } catch (RejectedExecutionException e) {
        task.cancel(false);
      }
    }

    void finish(@Nullable R value, @Nullable Throwable failure) {
      if (failure == null) {
        if (decide(Outcome.OK)) {
          result.complete(value);
        }
        return;
      }
      Throwable cause = failure;
      while ((cause instanceof CompletionException || cause instanceof ExecutionException)
          && cause.getCause() != null) {
        cause = cause.getCause();
      }
      if (cause instanceof StoreException refusal && errors.isRefusal.test(refusal.reason())) {
        fail(Outcome.REFUSED, refusal.reason());
      } else if (fail(Outcome.FAILED, errors.failed)) {
        report(cause);
      }
    }

    void expire() {
      if (fail(Outcome.TIMED_OUT, errors.timedOut)) {
        for (Task task : tasks) {
          task.cancel(true);
          workers.remove(task);
        }
        report(
            new TimeoutException(
                "no result after " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms"));
      }
    }

    private boolean fail(Outcome outcome, Reason reason) {
      return decide(outcome) && result.completeExceptionally(new StoreException(reason));
    }

    private boolean decide(Outcome outcome) {
      boolean isFirst = isDecided.compareAndSet(false, true);
      if (isFirst) {
        counterOf(outcome).increment();
      }
      return isFirst;
    }

    /** Work that fails its call if it throws, or if no worker will run it. */
    private final class Task extends FutureTask<Boolean> {
      Task(Runnable work) {
        super(work, true);
      }

      @Override
      protected void done() {
        if (isCancelled()) {
          fail(
              Outcome.OVERLOADED,
              new Reason.Refused(
                  Refusal.UNAVAILABLE, PluginCalls.this + " accepts no more requests"));
        } else if (state() == Future.State.FAILED) {
          finish(null, exceptionNow());
        }
      }
    }
  }
}
