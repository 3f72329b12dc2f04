// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock and the lanes of a test. Tasks run on the test's thread while the test advances time;
 * other threads may submit tasks.
 *
 * <p>Without a seed, tasks run in the order in which they were submitted and take no time. With a
 * seed, each task takes time, and the lanes interleave in any order. Tasks take longest on the log
 * lane, which waits for a disk.
 */
@ThreadSafe
public final class VirtualTime implements Scheduler, TimeSource {
  private static final long MILLI = 1_000_000;
  private static final long WALL_ORIGIN_MILLIS = 1_700_000_000_000L;

  /** The initial time. It is negative, because {@link System#nanoTime} can be negative too. */
  private static final long ORIGIN_NANOS = -6_000_000_000L;

  private final EventQueue queue = new EventQueue();
  private final Random random;
  private final boolean inOrder;
  private final Life always = new Life();
  private final List<String> lanes = new ArrayList<>();
  private @Nullable Lane running;
  private long tasks;
  private int timers;

  /** Creates a clock whose tasks run in the order in which they were submitted. */
  public VirtualTime() {
    this.random = new Random(0);
    this.inOrder = true;
  }

  /**
   * Creates a clock whose tasks run in random order. The {@code seed} determines this order and all
   * other random choices.
   */
  public VirtualTime(long seed) {
    this.random = new Random(seed);
    this.inOrder = false;
  }

  /** The source of all randomness. */
  public Random random() {
    return random;
  }

  /** Creates a random number generator for a member. */
  public Rng newRng() {
    return new RandomRng(new Random(random.nextLong()));
  }

  @Override
  public synchronized long nanos() {
    return ORIGIN_NANOS + queue.now();
  }

  @Override
  public long wallMillis() {
    return WALL_ORIGIN_MILLIS + nanos() / MILLI;
  }

  /** Creates a lane that is never stopped. */
  @Override
  public Lane lane(String name) {
    return always.lane(name);
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    return always.after(delayNanos, lane, task);
  }

  /** Runs an action later, outside any lane. */
  public synchronized void after(long delayNanos, Runnable task) {
    queue.after(delayNanos, "event", () -> runTask(null, task));
  }

  /** Runs all tasks that are due, without advancing time. */
  public void run() {
    passMicros(0);
  }

  /** Runs the next task, if one can run now. */
  public synchronized boolean runNext() {
    return queue.nextAt() <= queue.now() && queue.runNext();
  }

  /** Advances time and runs the tasks that become due. */
  public void passMillis(long millis) {
    passMicros(millis * 1000);
  }

  /** Advances time and runs the tasks that become due. */
  public synchronized void passMicros(long micros) {
    queue.runUntil(queue.now() + micros * 1000);
  }

  /**
   * Advances time until a condition holds or {@code millisMax} have passed. Returns whether the
   * condition holds.
   */
  public boolean runUntil(BooleanSupplier condition, long millisMax) {
    long until = nanos() + millisMax * MILLI;
    while (!condition.getAsBoolean()) {
      if (!runNextUntil(until - ORIGIN_NANOS)) {
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  private synchronized boolean runNextUntil(long until) {
    if (queue.nextAt() > until) {
      queue.runUntil(until);
      return false;
    }
    return queue.runNext();
  }

  private void runTask(@Nullable Lane lane, Runnable task) {
    running = lane;
    try {
      task.run();
    } catch (MemberEnded _) {
      // The simulated process has exited, so none of its remaining tasks will run.
    } finally {
      running = null;
    }
  }

  /** Returns whether the caller is running on a lane. */
  public synchronized boolean isOnLane() {
    return running != null;
  }

  /** How many timers are set. */
  public synchronized int timers() {
    return timers;
  }

  /** The number of tasks submitted to lanes. */
  public synchronized long tasks() {
    return tasks;
  }

  /** The names of all lanes, in the order in which they were made. */
  public synchronized List<String> lanes() {
    return List.copyOf(lanes);
  }

  /** Thrown when a process terminates itself. Its {@link Life} has already ended at that point. */
  public static final class MemberEnded extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** Creates a simulated process with its own lanes and timers. */
  public Life newLife() {
    return new Life();
  }

  /** A simulated process. None of its tasks run after it has ended. */
  public final class Life implements Scheduler {
    private volatile boolean over;

    private Life() {}

    /** Kills the process. */
    public void end() {
      over = true;
    }

    /** Whether the process is still running. */
    public boolean isAlive() {
      return !over;
    }

    @Override
    public Lane lane(String name) {
      synchronized (VirtualTime.this) {
        lanes.add(name);
      }
      return new VirtualLane(name, this);
    }

    @Override
    public Cancellable after(long delayNanos, Lane lane, Runnable task) {
      return new Timer(
          delayNanos,
          () -> {
            if (!over) {
              lane.execute(task);
            }
          });
    }
  }

  private final class Timer implements Scheduler.Cancellable {
    private final EventQueue.Event event;
    private boolean set = true;

    Timer(long delayNanos, Runnable task) {
      synchronized (VirtualTime.this) {
        timers++;
        event =
            queue.after(
                delayNanos,
                "timer",
                () -> {
                  unset();
                  task.run();
                });
      }
    }

    private void unset() {
      timers -= set ? 1 : 0;
      set = false;
    }

    @Override
    public void cancel() {
      synchronized (VirtualTime.this) {
        unset();
        event.cancel();
      }
    }
  }

  private final class VirtualLane implements Lane {
    private final String name;
    private final Life life;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean scheduled;

    VirtualLane(String name, Life life) {
      this.name = name;
      this.life = life;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void execute(Runnable task) {
      synchronized (VirtualTime.this) {
        tasks++;
        waiting.add(task);
        if (inOrder) {
          queue.after(0, name, this::runNext);
        } else {
          schedule();
        }
      }
    }

    private void schedule() {
      if (!scheduled && !waiting.isEmpty()) {
        scheduled = true;
        int micros = 1 + random.nextInt(name.equals("log") ? 3000 : 100);
        queue.after(
            micros * 1000L,
            name,
            () -> {
              scheduled = false;
              runNext();
              schedule();
            });
      }
    }

    private void runNext() {
      Runnable task = waiting.remove();
      if (life.isAlive()) {
        runTask(this, task);
      }
    }
  }

  private record RandomRng(Random random) implements Rng {
    @Override
    public long next() {
      return random.nextLong();
    }

    @Override
    public int below(int bound) {
      return random.nextInt(bound);
    }

    @Override
    public Rng split(String label) {
      return new RandomRng(new Random(random.nextLong() ^ label.hashCode()));
    }
  }
}
