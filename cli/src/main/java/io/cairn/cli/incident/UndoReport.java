// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.Report.number;

import io.cairn.environment.Printable;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.RevisionClock;
import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The output of {@code cairnutl undo}. */
record UndoReport(Report report) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The result as JSON. */
  record Result(
      boolean applied,
      long revision,
      long until,
      String written,
      Map<String, Undo.Tally> outcomes) {}

  void list(Changes changes) {
    if (report.isJson()) {
      report.json(changes);
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "The history has the revisions %d to %d.%n", changes.oldestRevision(), changes.revision());
    table("Deletions", changes.deletions());
    table("Puts", changes.puts());
    if (changes.deletions().isEmpty()) {
      out.println(
          "\n"
              + "It has no deletion with this prefix. For earlier ones, add --backup with a file"
              + " from before the deletion, or --archive-url.");
    }
    if (!changes.deletions().isEmpty() || !changes.puts().isEmpty()) {
      out.println(
          "\nTo preview a return to the state before a row, add the option in its column BEFORE.");
    }
  }

  private void table(String title, List<Changes.Burst> bursts) {
    Instant now = Instant.now();
    report.table(
        title,
        1,
        List.of("COUNT", "BEFORE", "LAST REVISION", "BEGAN", "TOOK", "FOR EXAMPLE"),
        bursts,
        burst -> {
          boolean isKnown = burst.firstAgeMillis() != RevisionClock.UNKNOWN;
          return List.of(
              number(burst.changes()),
              "--rev " + (burst.firstRevision() - 1),
              Long.toString(burst.lastRevision()),
              isKnown ? TIME.format(now.minusMillis(burst.firstAgeMillis())) : "unknown",
              isKnown ? number((burst.firstAgeMillis() - burst.lastAgeMillis()) / 1000) + " s" : "",
              Printable.of(burst.key()));
        });
  }

  /** One run between two revisions. */
  record Run(long revision, long until, boolean writes, boolean isByTime, String reversed) {
    boolean isReverse() {
      return !reversed.isEmpty();
    }

    /** The words that follow "repeat the command", so that it selects the same keys. */
    String repetition() {
      return "%swith its other options and: --rev %d --until %d%s"
          .formatted(
              isByTime ? "without --at, but " : "",
              revision,
              until,
              isReverse() ? " --reverse " + reversed : "");
    }
  }

  void result(Undo undo, Run run, boolean isComplete) {
    boolean applied = run.writes();
    Map<Outcome, Undo.Tally> tallies = undo.tallies();
    if (report.isJson()) {
      Map<String, Undo.Tally> named = new LinkedHashMap<>();
      tallies.forEach(
          (outcome, tally) -> named.put(outcome.name().toLowerCase(Locale.ROOT), tally));
      report.json(
          new Result(applied, run.revision(), run.until(), undo.revisions().toString(), named));
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "%s%s from revision %d back to revision %d%n",
        applied ? "" : "Preview: ",
        run.isReverse() ? "Reversal of the undo" : "Undo",
        run.until(),
        run.revision());
    if (run.revision() > run.until()) {
      out.println("The source is ahead of this cluster, so it may come from another one.");
    }
    tallies.forEach((outcome, tally) -> {
      out.printf("%n%s: %s%n", applied ? outcome.applied : outcome.planned, number(tally.count));
      tally.keys.forEach(key -> out.println("  " + Printable.of(key)));
      if (tally.count > tally.keys.size()) {
        out.printf(
            "  and %s more, which a higher --limit lists%n",
            number(tally.count - tally.keys.size()));
      }
    });
    report.table(
        "The first of those revisions; add one only if it is the last batch of an interrupted run",
        2,
        List.of("REVISION", "KEYS"),
        List.copyOf(undo.otherRevisions().entrySet()),
        row -> List.of(row.getKey().toString(), number(row.getValue())));
    if (Stream.of(Outcome.RESTORE, Outcome.REVERT, Outcome.REMOVE)
        .noneMatch(tallies::containsKey)) {
      out.println(isComplete ? "\nThere is nothing to write." : "\nNo write was acknowledged.");
      if (tallies.containsKey(Outcome.CONFLICT) && !run.isReverse()) {
        out.println("To undo the later changes too, preview again without --until.");
      }
    } else if (!applied) {
      out.printf(
          "%nNothing was written. To write this, repeat the command %s --apply%n",
          run.repetition());
    } else if (!run.isReverse()) {
      if (tallies.containsKey(Outcome.ALREADY_DONE)) {
        out.printf(
            "%nIf this run has continued another one, put that run's revisions first in"
                + " --reverse.");
      }
      // One write, so that no line of the client's log can split it.
      out.print(
          "%nTo take this run back, repeat the command %s --reverse %s%n"
              .formatted(run.repetition(), undo.revisions()));
    }
  }
}
