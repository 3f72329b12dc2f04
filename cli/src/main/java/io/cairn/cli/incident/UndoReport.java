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

  /** The result as JSON. The revisions of the writes are 0 if there were none. */
  record Result(
      boolean applied,
      long revision,
      long until,
      long firstWrite,
      long lastWrite,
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
              + "It has no deletion with this prefix. For earlier ones, add --backup or"
              + " --archive-url.");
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

  void result(Undo undo, boolean applied, long revision, long until, boolean isByTime) {
    Map<Outcome, Undo.Tally> tallies = undo.tallies();
    if (report.isJson()) {
      Map<String, Undo.Tally> named = new LinkedHashMap<>();
      tallies.forEach(
          (outcome, tally) -> named.put(outcome.name().toLowerCase(Locale.ROOT), tally));
      report.json(
          new Result(applied, revision, until, undo.firstRevision(), undo.lastRevision(), named));
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "%s from revision %d back to revision %d%n",
        applied ? "Undo" : "Preview of an undo", until, revision);
    tallies.forEach((outcome, tally) -> {
      out.printf("%n%s: %s%n", applied ? outcome.applied : outcome.planned, number(tally.count));
      tally.keys.forEach(key -> out.println("  " + Printable.of(key)));
      if (tally.count > tally.keys.size()) {
        out.printf(
            "  and %s more, which a higher --limit lists%n",
            number(tally.count - tally.keys.size()));
      }
    });
    if (Stream.of(Outcome.RESTORE, Outcome.REVERT, Outcome.REMOVE)
        .noneMatch(tallies::containsKey)) {
      out.println(applied ? "\nNo write was acknowledged." : "\nThere is nothing to write.");
    } else if (applied) {
      out.printf(
          "%nTo undo this run, use the same prefix and pattern with: --rev %d --until %d%s%s%n",
          undo.firstRevision() - 1,
          undo.lastRevision(),
          tallies.containsKey(Outcome.REVERT) ? " --revert-changed" : "",
          tallies.containsKey(Outcome.RESTORE) ? " --remove-new" : "");
    } else {
      out.printf(
          "%nNothing was written. To write this, repeat the command%s with: --rev %d --until %d"
              + " --apply%n",
          isByTime ? " without --at and" : "", revision, until);
    }
  }
}
