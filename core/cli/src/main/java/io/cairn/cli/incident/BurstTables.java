// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.Report.number;

import io.cairn.environment.Printable;
import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.undo.Span;
import io.cairn.operations.undo.Surroundings;
import io.cairn.operations.undo.SurroundingsReader;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints rows of changes, whose ages refer to {@code now}. */
record BurstTables(Report report, Instant now) {
  private static final DateTimeFormatter DATE = format("uuuu-MM-dd HH:mm:ss'Z'");
  private static final DateTimeFormatter TIME = format("HH:mm:ss.S'Z'");
  private static final int BAR_WIDTH = 16;

  /** Lists each row with the options that select it. */
  void list(String title, List<Burst> rows, Function<Span, String> options) {
    report.table(
        title,
        1,
        List.of("COUNT", "OPTIONS", "BEGAN", "TOOK", "FOR EXAMPLE"),
        rows,
        row ->
            List.of(
                number(row.changes()),
                options.apply(Span.of(row)),
                began(row, DATE),
                took(row),
                Printable.of(row.key())));
  }

  /** Draws each row's rate, or its count if a time is unknown. */
  void draw(String title, Surroundings around) {
    List<Burst> rows =
        Stream.of(around.before(), around.selected(), around.after())
            .flatMap(List::stream)
            .toList();
    boolean isDated = rows.stream().allMatch(BurstTables::isDated);
    double highest = rows.stream().mapToDouble(row -> height(row, isDated)).max().orElse(1);
    report.table(
        "%s over time: %s selected (>), %s before, %s after"
            .formatted(title, sum(around.selected()), sum(around.before()), sum(around.after())),
        2,
        List.of(
            " ", "COUNT", isDated ? "RATE" : "SIZE", "REVISIONS", "BEGAN", "TOOK", "FOR EXAMPLE"),
        rows,
        row -> {
          boolean isSelected = around.selected().contains(row);
          int width = (int) Math.ceil(BAR_WIDTH * (height(row, isDated) / highest));
          return List.of(
              isSelected ? ">" : "",
              number(row.changes()),
              (isSelected ? "#" : "-").repeat(width),
              Span.of(row).toString(),
              began(row, TIME),
              took(row),
              Printable.of(row.key()));
        });
    if (!rows.isEmpty()) {
      report
          .out()
          .printf(
              "Of %s revisions to each side, rows more than one minute away are left out: %s"
                  + " earlier and %s later changes.%n",
              number(SurroundingsReader.NEAR_REVISIONS),
              number(around.farBefore()),
              number(around.farAfter()));
    }
  }

  private static double height(Burst row, boolean isRate) {
    // The duration of a few changes says little about their rate.
    double seconds = Math.max(row.millis() / 1000.0, Math.max(0.1, 1.0 / row.changes()));
    return row.changes() / (isRate ? seconds : 1);
  }

  private static String sum(List<Burst> rows) {
    return number(Surroundings.count(rows));
  }

  private String began(Burst row, DateTimeFormatter format) {
    return isDated(row) ? format.format(now.minusMillis(row.firstAgeMillis())) : "unknown";
  }

  private static String took(Burst row) {
    return isDated(row) ? String.format(Locale.ROOT, "%,.1f s", row.millis() / 1000.0) : "";
  }

  private static boolean isDated(Burst row) {
    return row.firstAgeMillis() != RevisionClock.UNKNOWN;
  }

  private static DateTimeFormatter format(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
  }
}
