// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Records a store's requests, responses, faults and warnings. The last {@link #LINES_MAX} lines are
 * kept, and consecutive equal lines count as one.
 */
@ThreadSafe
final class Journal {
  /** How many lines are kept. */
  static final int LINES_MAX = 100;

  /** The maximum length of a line; longer lines are truncated. */
  static final int LINE_LENGTH_MAX = 240;

  private static final String PENDING = "no response yet";

  private final long beganNanos = System.nanoTime();

  // This object's monitor guards the queue and the fields of each line.
  private final ArrayDeque<Line> lines = new ArrayDeque<>();
  private long omitted;

  private static final class Line {
    private final long atNanos;
    private final String what;
    private String result;
    private int times = 1;

    private Line(long atNanos, String what, String result) {
      this.atNanos = atNanos;
      this.what = what;
      this.result = result;
    }
  }

  /** Records an event. */
  void note(String what) {
    var _ = add(what, "");
  }

  /** Records a request, and its outcome when it completes. */
  <R> CompletionStage<R> request(
      String what, CompletionStage<R> response, Function<? super R, String> text) {
    Line line = add(what, PENDING);
    return response.whenComplete((result, failure) ->
        complete(line, failure == null ? text.apply(result) : RequestText.ofFailure(failure)));
  }

  private synchronized Line add(String what, String result) {
    Line line = new Line(System.nanoTime() - beganNanos, cut(what), result);
    lines.add(line);
    if (result.isEmpty()) {
      fold(line);
    }
    if (lines.size() > LINES_MAX) {
      lines.remove();
      omitted++;
    }
    return line;
  }

  private synchronized void complete(Line line, String result) {
    line.result = cut(result);
    fold(line);
  }

  /** If {@code line} is the newest line and repeats the previous line, merges the two. */
  private void fold(Line line) {
    if (lines.size() < 2 || lines.peekLast() != line) {
      return;
    }
    lines.removeLast();
    Line before = lines.getLast();
    if (before.what.equals(line.what) && before.result.equals(line.result)) {
      before.times++;
    } else {
      lines.add(line);
    }
  }

  private static String cut(String text) {
    String line = text.replace('\n', ' ').replace('\r', ' ');
    return line.length() <= LINE_LENGTH_MAX
        ? line
        : line.substring(0, LINE_LENGTH_MAX) + " ... (" + line.length() + " characters)";
  }

  /**
   * Returns the journal's lines, oldest first. Each shows the time in seconds since the store
   * started.
   */
  synchronized List<String> lines() {
    List<String> text = new ArrayList<>();
    if (omitted > 0) {
      text.add("(" + omitted + " earlier lines omitted)");
    }
    for (Line line : lines) {
      text.add(
          String.format(Locale.ROOT, "%8.3f s  ", line.atNanos / 1e9)
              + line.what
              + (line.result.isEmpty() ? "" : " -> " + line.result)
              + (line.times == 1 ? "" : " (" + line.times + " times)"));
    }
    return text;
  }
}
