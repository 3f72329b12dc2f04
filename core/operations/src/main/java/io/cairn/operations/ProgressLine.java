// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.spi.environment.TimeSource;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Prints the progress of a command's steps. Each step prints a line at its first progress report,
 * then at most one line per second, and a final line when it ends.
 */
public final class ProgressLine {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final Consumer<String> out;
  private final TimeSource time;
  private int steps;
  private int stepsBegun;
  private long dueNanos;

  public ProgressLine(Consumer<String> out, TimeSource time) {
    this.out = out;
    this.time = time;
  }

  /** Sets the total number of steps in the command. */
  public void plan(int steps) {
    this.steps = steps;
    this.dueNanos = time.nanos() + SECOND_NANOS;
  }

  /**
   * Prints the number of rows counted so far. Rows are counted before the first step, and nothing
   * is printed unless the counting is slow.
   */
  public void counted(long rows) {
    if (isDue()) {
      out.accept("counting: " + rows + " rows so far");
    }
  }

  /** Begins a step that processes {@code total} rows. */
  public Step rows(String name, long total) {
    return new Step(name, total, 1, "rows");
  }

  /** Begins a step that reads at most {@code total} bytes. */
  public Step bytes(String name, long total) {
    return total < 10 << 20
        ? new Step(name, total, 1 << 10, "KiB")
        : new Step(name, total, 1 << 20, "MiB");
  }

  private boolean isDue() {
    long now = time.nanos();
    if (now - dueNanos < 0) {
      return false;
    }
    dueNanos = now + SECOND_NANOS;
    return true;
  }

  /** One step of a command. */
  public final class Step {
    private final String name;
    private final long total;
    private final long unitSize;
    private final String unit;
    private final int number = ++stepsBegun;
    private final long beganNanos = time.nanos();
    private long done;

    private Step(String name, long total, long unitSize, String unit) {
      this.name = name;
      this.total = total;
      this.unitSize = unitSize;
      this.unit = unit;
      dueNanos = beganNanos;
    }

    /** Reports the total amount of work completed so far. */
    public void at(long amount) {
      done = amount;
      if (done > 0 && done < total && isDue()) {
        print(done, estimate());
      }
    }

    /** Adds {@code amount} to the completed work, and reports the progress. */
    public void add(long amount) {
      at(done + amount);
    }

    public void end() {
      print(total, "");
    }

    private String estimate() {
      double seconds = (double) (time.nanos() - beganNanos) / SECOND_NANOS;
      return seconds < 1
          ? ""
          : ", about " + (long) Math.ceil(seconds * (total - done) / done) + " s left";
    }

    private void print(long amount, String estimate) {
      out.accept(
          String.format(
              Locale.ROOT,
              "%s: %d of %d %s (%d%%), step %d of %d%s",
              name,
              amount / unitSize,
              total / unitSize,
              unit,
              amount == total ? 100 : 100 * amount / total,
              number,
              steps,
              estimate));
    }
  }
}
