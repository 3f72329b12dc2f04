// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.ResultFormat;
import io.cairn.cli.command.Terminal;
import io.cairn.environment.Printable;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.InspectionJson;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.ParseResult;

/** Prints tables and figures for people, or JSON for programs. */
record Report(PrintStream out, boolean isJson) {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  static Report of(ParseResult arguments, Terminal terminal) throws ToolException {
    String format = GlobalOptions.writeOut(arguments);
    return new Report(terminal.out(), !format.equals("table") && ResultFormat.isJson(format));
  }

  void json(Object result) {
    out.println(Printable.json(InspectionJson.encode(result).toUtf8()));
  }

  /** Prints a table that has rows. The first {@code numbers} columns are aligned to the right. */
  <T> void table(
      String title,
      int numbers,
      List<String> headings,
      List<T> rows,
      Function<T, List<String>> cells) {
    if (rows.isEmpty()) {
      return;
    }
    List<List<String>> lines =
        Stream.concat(Stream.of(headings), rows.stream().map(cells)).toList();
    StringBuilder format = new StringBuilder();
    for (int i = 0; i < headings.size(); i++) {
      int column = i;
      format
          .append(i < numbers ? "  %" : "  %-")
          .append(lines.stream().mapToInt(line -> line.get(column).length()).max().orElseThrow())
          .append('s');
    }
    out.println("\n" + title);
    lines.forEach(line -> out.println(format.toString().formatted(line.toArray()).stripTrailing()));
  }

  static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  static String counted(long count, String noun) {
    return number(count) + " " + noun + (count == 1 ? "" : "s");
  }

  static String size(long bytes) {
    double value = (double) bytes;
    int unit = 0;
    for (; value >= 1024 && unit < UNITS.size() - 1; unit++) {
      value /= 1024;
    }
    return String.format(
        Locale.ROOT, unit == 0 || value >= 100 ? "%.0f %s" : "%.1f %s", value, UNITS.get(unit));
  }

  static String percent(long part, long whole) {
    return (int) (100.0 * part / Math.max(1, whole)) + "%";
  }

  static String duration(long millis) {
    return millis < 10_000 ? number(millis) + " ms" : number(millis / 1000) + " s";
  }
}
