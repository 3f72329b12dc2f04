// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cairn.conformancetests.report.Level;
import io.cairn.environment.ThreadLanes;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * The environment of one schedule: the server's real lanes, with small sizes and a manual clock.
 *
 * <p>Timers run only in {@link #advance} and {@link #passTimeUntil}. Elsewhere no heartbeat or
 * retry can make up for a lost wake-up. The fields need no lock, because Fray runs one thread at a
 * time and does not switch at plain fields.
 */
public final class Threads implements Scheduler, TimeSource {
  /** Fails the schedule. */
  public static final ProcessExit EXIT =
      (what, cause) -> {
        throw new AssertionError(what, cause);
      };

  /** Fails the schedule if an error is logged. */
  public static final EventLog LOG =
      new EventLog() {
        @Override
        public boolean writes(Level level) {
          return level.compareTo(Level.ERROR) >= 0;
        }

        @Override
        public void log(Level level, String message, Field... fields) {
          if (writes(level)) {
            throw new AssertionError(message + " " + List.of(fields));
          }
        }
      };

  private static final Scale SMALL = new Scale(4, 1 << 12, 1);
  private static final int STEP_MILLIS = 100;
  private static final int STEPS_MAX = 600;

  private record Timer(long dueNanos, Lane lane, Runnable task) {}

  private final ThreadLanes lanes = new ThreadLanes(EXIT);
  private final List<Timer> timers = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();
  private final List<EventLoop> loops = new ArrayList<>();
  private final Set<String> usedLanes;
  private long nanos;

  Threads(Set<String> usedLanes) {
    this.usedLanes = usedLanes;
  }

  void run(Consumer<Threads> scenario) {
    scaled(() -> scenario.accept(this));
    stop();
    for (EventLoop loop : loops) {
      var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
    directories.forEach(directory -> scaled(() -> delete(directory)));
  }

  /** Runs each action on a thread of its own, and waits for all of them. */
  public static void together(Executable... actions) {
    Semaphore ended = new Semaphore(0);
    for (Executable action : actions) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            scaled(action);
            ended.release();
          });
    }
    ended.acquireUninterruptibly(actions.length);
  }

  /** Waits for a result that needs no timer. */
  public static <T extends @Nullable Object> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Waits until all other threads are blocked. Only then does Fray let a timed wait expire. */
  public static void awaitIdle() {
    assertDoesNotThrow(() -> new CountDownLatch(1).await(1, TimeUnit.NANOSECONDS));
  }

  /** Waits for a result that may need timers. */
  public <T extends @Nullable Object> T await(CompletionStage<T> stage) {
    passTimeUntil(stage.toCompletableFuture()::isDone);
    return join(stage);
  }

  /** Advances the clock whenever all threads are idle. Fails after a minute on that clock. */
  public void passTimeUntil(BooleanSupplier condition) {
    awaitIdle();
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertThat(step).as("steps of the clock").isLessThan(STEPS_MAX);
      advance(STEP_MILLIS);
      awaitIdle();
    }
  }

  /** Advances the clock, and queues the timers that are due without waiting for them. */
  public void advance(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    List<Timer> due = new ArrayList<>();
    timers.removeIf(timer -> timer.dueNanos <= nanos && due.add(timer));
    due.sort(Comparator.comparingLong(Timer::dueNanos));
    due.forEach(timer -> timer.lane.execute(timer.task));
  }

  /** Returns a new directory, which is deleted if the schedule passes. */
  public Path directory() throws IOException {
    directories.add(Files.createTempDirectory(Path.of("target", "fray"), "files"));
    return directories.getLast();
  }

  /** Returns one of Netty's event loops, without sockets. */
  public EventLoop eventLoop() {
    Executor thread = Thread.ofPlatform()::start;
    loops.add(new DefaultEventLoop(thread));
    return loops.getLast();
  }

  /** Stops the lanes after their queued tasks. */
  public void stop() {
    lanes.close();
  }

  @Override
  public Lane lane(String name) {
    Lane real = lanes.lane(name);
    return new Lane() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void execute(Runnable task) {
        real.execute(() -> {
          usedLanes.add(name);
          scaled(task::run);
        });
      }
    };
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    if (delayNanos <= 0) {
      lane.execute(unlessCancelled);
    } else {
      timers.add(new Timer(nanos + delayNanos, lane, unlessCancelled));
    }
    return () -> cancelled.set(true);
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return 1_700_000_000_000L + TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }

  private static void scaled(Executable action) {
    var _ =
        SMALL.call(() -> {
          try {
            action.execute();
            return true;
          } catch (RuntimeException | Error e) {
            throw e;
          } catch (Throwable e) {
            throw new AssertionError(e);
          }
        });
  }
}
