// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.MemberStopped;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member's process, with its lanes, clock and log. Pending tasks are dropped when the
 * process exits.
 */
@OnLane("simulation")
public final class MemberLife implements Scheduler, TimeSource, ProcessExit, EventLog {
  /** The exit message of a process whose task has thrown. */
  public static final String UNCAUGHT = "an error that must not be caught";

  // The name that the consensus engine gives to its log lane.
  private static final String LOG_LANE = "log";
  private static final String SYNC_LANES = "log-sync";
  private static final String CONSENSUS_LANE = "raft";
  private static final String APPLY_LANE = "apply";

  /** The wall-clock time at which the simulation begins. */
  public static final long WALL_ORIGIN_MILLIS = 1_800_000_000_000L;

  /**
   * The properties of a member's machine.
   *
   * @param clockRate the rate of its monotonic clock, 1 if exact
   * @param wallOffsetMillis the error of its wall clock
   * @param slowness the factor by which tasks take longer than on a healthy machine
   */
  public record Machine(double clockRate, long wallOffsetMillis, int slowness) {
    /** A fast machine with an exact clock. */
    public static final Machine HEALTHY = new Machine(1, 0, 1);
  }

  /** Observes a process. */
  public interface Observer {
    /** Called for every log message, whatever its level. */
    void logged(String message, Field... fields);

    /** Called after each task of the process, if the process is still alive. */
    void ran();

    /**
     * Called when the process terminates itself. The arguments are the exit message and the cause.
     */
    void ended(String what, Throwable cause);
  }

  private final EventQueue queue;
  private final String name;
  private final Rng rng;
  private final Observer observer;
  private final long bornAtNanos;
  private final long clockOriginNanos;
  private Machine machine;
  private boolean alive = true;
  private long pausedUntilNanos;
  private @Nullable SimulatedLane running;

  /** Whether the consensus lane blocks while the log lane works. */
  private final boolean waitsForLog;

  private long logBusyUntilNanos;
  private long applyStalledUntilNanos;
  private final List<Runnable> whenOver = new ArrayList<>();

  // The clock's reading when it was last adjusted. The clock advances from this value at the
  // machine's current rate.
  private long clockBaseNanos;
  private long clockSetAtNanos;

  /**
   * Creates a process that has just been started.
   *
   * @param name the member's name, for traces
   */
  public MemberLife(EventQueue queue, String name, Machine machine, Rng rng, Observer observer) {
    this.queue = queue;
    this.name = name;
    this.machine = machine;
    this.rng = rng;
    this.observer = observer;
    this.bornAtNanos = queue.now();
    this.waitsForLog = rng.below(2) == 0;
    this.clockOriginNanos = 1_000_000_000L + rng.below(1_000_000_000);
    this.clockBaseNanos = clockOriginNanos;
    this.clockSetAtNanos = bornAtNanos;
  }

  /** Whether the process still runs. */
  public boolean isAlive() {
    return alive;
  }

  /** Kills the process. */
  public void kill() {
    if (alive) {
      alive = false;
      whenOver.forEach(Runnable::run);
    }
  }

  /** Runs {@code task} once when the process exits for any reason. The process must be alive. */
  public void whenOver(Runnable task) {
    whenOver.add(task);
  }

  /**
   * Whether the running task's effects are deferred until the task finishes in simulated time. They
   * are deferred on the lanes that run overlapping syncs, and on the log lane if {@link
   * #waitsForLog} is set. On any other lane, the effects may be visible at once, as if the task had
   * taken no time.
   */
  public boolean isInvisible() {
    SimulatedLane lane = running;
    return lane != null && (lane.name().startsWith(SYNC_LANES) || (waitsForLog && lane.isLog));
  }

  /** Whether the process is paused. */
  public boolean isPaused() {
    return queue.now() < pausedUntilNanos;
  }

  /** Pauses the process until the given time. Its clock keeps running. */
  public void pauseUntil(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, nanos);
  }

  /** Keeps the apply lane from running until the given time. */
  public void stallApplying(long untilNanos) {
    applyStalledUntilNanos = untilNanos;
  }

  /** Changes the properties of the machine while the process runs. */
  public void change(Machine next) {
    clockBaseNanos = nanos();
    clockSetAtNanos = queue.now();
    machine = next;
  }

  /** Suspends the machine: the process does not run, and its clock stands still. */
  public void sleepUntil(long nanos) {
    // A task that waits for a sync has already read a later time, and the clock must not go back.
    clockBaseNanos = clockAt(Math.min(nanos, queue.now() + queue.leadNanos()));
    clockSetAtNanos = Math.max(nanos, pausedUntilNanos);
    pauseUntil(nanos);
  }

  @Override
  public long nanos() {
    return clockAt(queue.now());
  }

  private long clockAt(long trueNanos) {
    return clockBaseNanos + (long) (Math.max(0, trueNanos - clockSetAtNanos) * machine.clockRate());
  }

  @Override
  public long wallMillis() {
    return WALL_ORIGIN_MILLIS + queue.now() / 1_000_000 + machine.wallOffsetMillis();
  }

  @Override
  public Lane lane(String laneName) {
    return new SimulatedLane(laneName);
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    long delay = (long) (Math.max(0, delayNanos) / machine.clockRate());
    EventQueue.Event event =
        queue.after(
            delay,
            ((SimulatedLane) lane).timer,
            () -> {
              if (alive) {
                lane.execute(task);
              }
            });
    return event::cancel;
  }

  /**
   * Runs a task in the process but not on one of its lanes. Network events and client calls enter
   * the process in this way.
   */
  public void enter(Runnable task) {
    if (!alive) {
      return;
    }
    if (queue.now() < pausedUntilNanos) {
      queue.at(pausedUntilNanos, "resumed " + name, () -> enter(task));
      return;
    }
    try {
      new EventLoop().execute(task);
    } catch (MemberStopped stopped) {
      // The exit has already been reported.
    } catch (RuntimeException | Error broken) {
      end(UNCAUGHT, broken);
    }
    if (alive) {
      observer.ran();
    }
  }

  private void end(String what, Throwable cause) {
    if (alive) {
      kill();
      queue.note(name + " ends itself: " + what + ": " + cause);
      observer.ended(what, cause);
    }
  }

  @Override
  @SuppressWarnings("DoNotCallSuggester") // In the simulation, this method never returns.
  public Error fail(String what, Throwable cause) {
    end(what, cause);
    throw new MemberStopped(what, cause);
  }

  @Override
  public boolean writes(Level level) {
    return level.compareTo(Level.INFO) >= 0;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    observer.logged(message, fields);
    if (level.compareTo(Level.WARN) < 0) {
      return;
    }
    StringBuilder line = new StringBuilder(name).append(' ').append(level).append(' ');
    line.append(message);
    for (Field field : fields) {
      line.append(' ').append(field.name()).append('=').append(field.value());
    }
    queue.note(line.toString());
  }

  /** Gives the calls from outside a name, so that they cannot enter the classes of a lane. */
  private record EventLoop() implements Lane {
    @Override
    public String name() {
      return "event loop";
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  /** A queued task, and the earliest time at which it may run. */
  private record Task(Runnable action, long dueNanos) {}

  /** A lane that runs each task as a separate event. */
  private final class SimulatedLane implements Lane {
    private final String laneName;
    private final String event;
    private final String timer;
    private final boolean isLog;
    private final boolean isConsensus;
    private final Deque<Task> tasks = new ArrayDeque<>();
    private boolean scheduled;
    private long busyUntilNanos;

    SimulatedLane(String laneName) {
      this.laneName = laneName;
      this.event = name + "/" + laneName;
      this.timer = event + " timer";
      this.isLog = laneName.equals(LOG_LANE);
      this.isConsensus = laneName.equals(CONSENSUS_LANE);
    }

    @Override
    public String name() {
      return laneName;
    }

    @Override
    public void execute(Runnable task) {
      if (alive) {
        // The running task's effects may be deferred until its sync completes (see isInvisible).
        // The task submitted here is one of those effects. It must then wait for the sync too, even
        // if this lane is already scheduled to run earlier.
        tasks.add(new Task(task, isInvisible() ? queue.now() : Long.MIN_VALUE));
        schedule();
      }
    }

    private void schedule() {
      if (!scheduled) {
        scheduled = true;
        long wake = 500L + rng.below(4000);
        long at = Math.max(queue.now() + wake * machine.slowness(), busyUntilNanos);
        queue.at(Math.max(at, waitsUntilNanos()), event, this::run);
      }
    }

    private long waitsUntilNanos() {
      Task next = tasks.peek();
      long until = next == null ? pausedUntilNanos : Math.max(pausedUntilNanos, next.dueNanos());
      if (applyStalledUntilNanos > until && laneName.equals(APPLY_LANE)) {
        return applyStalledUntilNanos;
      }
      return waitsForLog && isConsensus ? Math.max(until, logBusyUntilNanos) : until;
    }

    private void run() {
      scheduled = false;
      if (!alive) {
        tasks.clear();
        return;
      }
      if (queue.now() < waitsUntilNanos()) {
        schedule();
        return;
      }
      Task task = tasks.poll();
      if (task != null) {
        running = this;
        enter(task.action());
        running = null;
        busyUntilNanos = queue.now();
        if (isLog) {
          logBusyUntilNanos = busyUntilNanos;
        }
      }
      if (!tasks.isEmpty()) {
        schedule();
      }
    }
  }
}
