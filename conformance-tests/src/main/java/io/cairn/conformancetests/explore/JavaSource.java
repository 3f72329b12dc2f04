// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.base.CaseFormat;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints a history as a test, in the vocabulary of {@link Steps}. */
final class JavaSource {
  private JavaSource() {}

  /** {@code call} is the method of {@link Explorer} with its text up to the first step. */
  static String test(String call, List<Step> steps) {
    String arguments =
        steps.stream().map(step -> "\n      " + of(step)).collect(Collectors.joining(","));
    return String.join(
        "\n",
        "// import static " + Steps.class.getName() + ".*;",
        "@org.junit.jupiter.api.Test",
        "void failingHistory() {",
        "  explorer()." + (call + arguments).replaceFirst(",$", "") + ");",
        "}");
  }

  static String of(Step step) {
    return switch (step) {
      case Step.Simple simple ->
          call(CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, simple.name()));
      case Step.Commit commit -> call("commit", commit.edits());
      case Step.FailCommit commit -> call("failCommit", commit.edits());
      case Step.Reopen reopen -> call("reopen", reopen.mebibytes());
      case Step.OpenView open -> call("openView", open.view());
      case Step.CloseView close -> call("closeView", close.view());
      case Step.Get get -> call("get", view(get.view()), get.table(), get.keys());
      case Step.Scan scan ->
          call(
              scan.reverse() ? "scanReverse" : "scan",
              view(scan.view()),
              scan.table(),
              scan.from(),
              scan.to(),
              scan.entries());
      case Step.Race race ->
          call(race.rival() == Step.Rival.READERS ? "withReaders" : "withReclaimer", race.steps());
      case Step.OnOtherThread other -> call("onOtherThread", other.step());
    };
  }

  private static String of(Edit edit) {
    return switch (edit) {
      case Edit.Put(var table, var key, int count, var value) ->
          count == 1 ? call("put", table, key, value) : call("putMany", table, key, count, value);
      case Edit.Delete(var table, var key, int count) ->
          count == 1 ? call("delete", table, key) : call("deleteMany", table, key, count);
      case Edit.DeleteRange(var table, var from, var to) -> call("deleteRange", table, from, to);
    };
  }

  private static String view(int number) {
    return number == Steps.NEW_VIEW ? "NEW_VIEW" : Integer.toString(number);
  }

  private static String call(String method, Object... arguments) {
    return method + "(" + argument(List.of(arguments)) + ")";
  }

  private static String argument(Object argument) {
    return switch (argument) {
      case List<?> list ->
          list.stream()
              .map(JavaSource::argument)
              .filter(text -> !text.isEmpty())
              .collect(Collectors.joining(", "));
      case Step step -> of(step);
      case Edit edit -> of(edit);
      case Edit.Value(int length, Bytes pattern, int seed) ->
          pattern.isEmpty() ? call("noise", length, seed) : call("filled", length, pattern);
      case Table table -> table.name().toUpperCase(Locale.ROOT);
      case Bytes bytes -> Hex.quote(bytes);
      default -> argument.toString();
    };
  }
}
