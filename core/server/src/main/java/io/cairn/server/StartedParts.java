// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Tracks the running components of a server, and the action that stops each component. */
@Singleton
final class StartedParts {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * An action that stops one component. If the action fails, the other components are still
   * stopped.
   */
  interface Stop {
    void run() throws Exception;
  }

  private record Part(String name, Stop stop, boolean isOutward) {}

  private final TimeSource time;
  private final EventLog log;
  private final Deque<Part> parts = new ConcurrentLinkedDeque<>();

  // A failing thread sets this, and the threads that stop parts read it.
  private volatile boolean isStateAbandoned;

  @Inject
  StartedParts(TimeSource time, EventLog log) {
    this.time = time;
    this.log = log;
  }

  void add(String name, Stop stop) {
    parts.push(new Part(name, stop, false));
  }

  /**
   * Adds a part whose work others can observe, and whose stop neither writes nor frees the state of
   * a failed member.
   */
  void addOutward(String name, Stop stop) {
    parts.push(new Part(name, stop, true));
  }

  /** From now on, {@link #stop} skips all parts but the outward ones. */
  void abandonState() {
    isStateAbandoned = true;
  }

  /**
   * Stops all parts in reverse order, and returns how long each took. A pending interrupt is
   * cleared first and restored at the end. Otherwise a part might not wait for its threads to exit,
   * and would free resources that they still use.
   */
  List<String> stop() {
    boolean interrupted = Thread.interrupted();
    try {
      return stopAll();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private List<String> stopAll() {
    List<String> took = new ArrayList<>();
    for (Part part = parts.poll(); part != null; part = parts.poll()) {
      if (isStateAbandoned && !part.isOutward()) {
        continue;
      }
      long begun = time.nanos();
      try {
        part.stop().run();
      } catch (Exception e) {
        log.error(
            "a component could not be stopped", field("part", part.name()), field("error", e));
      }
      took.add(part.name() + " " + (time.nanos() - begun) / NANOS_PER_MILLI + "ms");
    }
    return took;
  }
}
