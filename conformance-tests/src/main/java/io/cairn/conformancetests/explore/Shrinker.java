// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reduces a failing history: removes steps, edits and keys, and lowers counts and lengths. Each
 * method takes a part that fails and a test for replacements, and returns a part that still fails.
 */
final class Shrinker {
  private final long deadlineNanos;

  Shrinker(long deadlineNanos) {
    this.deadlineNanos = deadlineNanos;
  }

  List<Step> shrink(List<Step> history, Predicate<List<Step>> fails) {
    List<Step> smaller = list(history, steps -> hasTime() && fails.test(steps), this::step);
    return smaller.equals(history) ? history : shrink(smaller, fails);
  }

  private Step step(Step step, Predicate<Step> fails) {
    return switch (step) {
      case Step.Commit(var edits) ->
          new Step.Commit(list(edits, less -> fails.test(new Step.Commit(less)), Shrinker::edit));
      case Step.FailCommit(var edits) ->
          new Step.FailCommit(
              list(edits, less -> fails.test(new Step.FailCommit(less)), Shrinker::edit));
      case Step.Get(int view, var table, var keys) ->
          new Step.Get(
              view,
              table,
              list(keys, less -> fails.test(new Step.Get(view, table, less)), (key, _) -> key));
      case Step.Race(var rival, var steps) ->
          steps.size() == 1 && fails.test(steps.getFirst())
              ? steps.getFirst()
              : new Step.Race(
                  rival, list(steps, less -> fails.test(new Step.Race(rival, less)), this::step));
      case Step.OnOtherThread(var inner) ->
          fails.test(inner)
              ? inner
              : new Step.OnOtherThread(
                  step(inner, less -> fails.test(new Step.OnOtherThread(less))));
      case Step.Simple _, Step.Reopen _, Step.OpenView _, Step.CloseView _, Step.Scan _ -> step;
    };
  }

  private static Edit edit(Edit edit, Predicate<Edit> fails) {
    return switch (edit) {
      case Edit.Put(var table, var key, int count, var value) -> {
        int fewer = number(count, less -> fails.test(new Edit.Put(table, key, less, value)));
        IntFunction<Edit> shorter =
            length ->
                new Edit.Put(
                    table, key, fewer, new Edit.Value(length, value.pattern(), value.seed()));
        yield shorter.apply(number(value.length(), less -> fails.test(shorter.apply(less))));
      }
      case Edit.Delete(var table, var key, int count) ->
          new Edit.Delete(
              table, key, number(count, less -> fails.test(new Edit.Delete(table, key, less))));
      case Edit.DeleteRange _ -> edit;
    };
  }

  /** Removes ever shorter runs of elements, and then shrinks each element that is left. */
  private <T> List<T> list(
      List<T> all, Predicate<List<T>> fails, BiFunction<T, Predicate<T>, T> element) {
    List<T> kept = new ArrayList<>(all);
    for (int run = Integer.highestOneBit(kept.size()); run > 0; run /= 2) {
      for (int to = kept.size(); to > 0 && hasTime(); to -= run) {
        int from = Math.max(0, to - run);
        if (fails.test(replace(kept, from, to, List.of()))) {
          kept.subList(from, to).clear();
        }
      }
    }
    for (int i = 0; i < kept.size() && hasTime(); i++) {
      int at = i;
      kept.set(
          at,
          element.apply(
              kept.get(at), less -> fails.test(replace(kept, at, at + 1, List.of(less)))));
    }
    return kept;
  }

  /** Finds the threshold by bisection. Most numbers do not matter, so 1 is tried first. */
  private static int number(int failing, IntPredicate fails) {
    int low = 0;
    int high = failing;
    while (high - low > 1) {
      int middle = low == 0 ? 1 : (low + high) / 2;
      if (fails.test(middle)) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return high;
  }

  private static <T> List<T> replace(List<T> all, int from, int to, List<T> replacement) {
    return Stream.of(all.subList(0, from), replacement, all.subList(to, all.size()))
        .flatMap(List::stream)
        .toList();
  }

  private boolean hasTime() {
    return System.nanoTime() - deadlineNanos < 0;
  }
}
