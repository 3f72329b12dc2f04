// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.Report.number;
import static io.cairn.cli.incident.UndoOptions.APPLY;
import static io.cairn.cli.incident.UndoOptions.ARCHIVE;
import static io.cairn.cli.incident.UndoOptions.AT;
import static io.cairn.cli.incident.UndoOptions.BACKUP;
import static io.cairn.cli.incident.UndoOptions.DELETED;
import static io.cairn.cli.incident.UndoOptions.LIMIT;
import static io.cairn.cli.incident.UndoOptions.LIST;
import static io.cairn.cli.incident.UndoOptions.RECORD;
import static io.cairn.cli.incident.UndoOptions.REV;
import static io.cairn.cli.incident.UndoOptions.REVERSE;
import static io.cairn.cli.incident.UndoOptions.UNTIL;

import io.cairn.environment.Printable;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.spi.store.Bytes;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code cairnutl undo}. Each step ends with the next command. */
record UndoReport(Report report, PrintStream err, UndoOptions options, NextCommand given) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** A namespace of Kubernetes has fewer kinds of objects. A higher --limit raises this. */
  private static final int FOLDERS_SHOWN = 50;

  /** One run between two revisions. A reversal has no {@code record} of its own. */
  record Run(
      long revision, long until, @Nullable Path record, Tallies tallies, Revisions written) {}

  /** The result as JSON. */
  record Result(
      boolean applied,
      long revision,
      long until,
      String written,
      @Nullable String record,
      Map<String, Counted> outcomes) {}

  record Counted(long count, List<Bytes> keys, List<Folder> folders) {
    static Counted of(Tallies.Tally tally) {
      return new Counted(
          tally.count,
          tally.keys,
          tally.folders.entrySet().stream()
              .map(each -> new Folder(each.getKey(), each.getValue()))
              .toList());
    }
  }

  record Folder(Bytes prefix, long count) {}

  void list(Changes changes, @Nullable Span namespaceDeletion) {
    if (report.isJson()) {
      report.json(changes);
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "The history has the revisions %d to %d.%n", changes.oldestRevision(), changes.revision());
    table("Deletions", changes.deletions());
    table("Puts", changes.puts());
    if (!changes.puts().isEmpty()) {
      out.println(
          "\nTo take back puts, add --revert-changed and the option in their column BEFORE.");
    }
    NextCommand next = given.without(LIST, UNTIL, LIMIT);
    if (namespaceDeletion != null) {
      offer(
          "To preview the return of the namespace with its objects",
          next.with(DELETED, namespaceDeletion));
    } else if (!changes.deletions().isEmpty()) {
      Changes.Burst row =
          Collections.max(changes.deletions(), Comparator.comparingDouble(UndoReport::suddenness));
      offer(
          "To preview the return of a row's keys, name its revisions. For the row of "
              + Report.counted(row.changes(), "deletion"),
          next.with(DELETED, span(row)));
    } else if (options.has(BACKUP)) {
      offer("The backup has no deletion of these keys. To preview a return to its state", next);
    } else {
      out.println(
          "\nThe history has no deletion of these keys."
              + (options.has(ARCHIVE)
                  ? ""
                  : " For earlier ones, add --archive-url URL, or --backup FILE --list."));
    }
  }

  /** A run that is killed must have printed how to go on. */
  void begin(Run run) {
    if (options.isSet(APPLY)) {
      offer("Writing. To continue after an interruption", writing(run));
      if (run.record() != null) {
        offer(
            "To preview taking back all that it has written",
            pinned(run).with(REVERSE, run.record()));
      }
    }
  }

  void result(Run run, boolean isComplete) {
    boolean applied = options.isSet(APPLY);
    Tallies tallies = run.tallies();
    if (report.isJson()) {
      Map<String, Counted> named = new LinkedHashMap<>();
      tallies.forEach((outcome, tally) ->
          named.put(outcome.name().toLowerCase(Locale.ROOT), Counted.of(tally)));
      String record = applied && run.record() != null ? run.record().toString() : null;
      report.json(
          new Result(
              applied, run.revision(), run.until(), run.written().toString(), record, named));
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "%s%s %s%n",
        applied ? "\n" : "Preview: ",
        options.has(REVERSE) ? "Reversal of the undo" : "Undo",
        options.has(DELETED)
            ? "of the deletions at " + options.text(DELETED)
            : "from revision %d back to revision %d".formatted(run.until(), run.revision()));
    if (run.revision() > run.until()) {
      out.println("The source is ahead of this cluster, so it may come from another one.");
    }
    tallies.forEach(
        (outcome, tally) -> print(applied ? outcome.applied : outcome.planned, Counted.of(tally)));
    if (tallies.hasAny(Outcome.TERMINATING)) {
      out.println(
          "\nTo restore terminating objects as they were before, "
              + (options.has(DELETED)
                  ? "read a longer history with --archive-url, or go back to an older --backup."
                  : "use --deleted, or an earlier state."));
    }
    if (tallies.hasBareNamespace() && options.has(DELETED)) {
      out.println(
          "\n"
              + "A namespace is deleted after its objects, so these revisions may miss them. To"
              + " find all, list the changes with --namespace NAME.");
    }
    if (!isComplete) {
      offer("To continue", writing(run));
    } else if (!tallies.hasAny(Outcome.RESTORE, Outcome.REVERT, Outcome.REMOVE)) {
      out.println("\nThere is nothing to write.");
      if (tallies.hasAny(Outcome.CONFLICT) && !options.has(REVERSE, DELETED)) {
        out.println("To undo the later changes too, preview again without --until.");
      } else if (options.has(DELETED) && !options.has(REVERSE)) {
        out.println(
            "Keys that were deleted later, also by a reversal, have a newer row in the list.");
      }
    } else if (!applied) {
      offer(
          "Nothing was written. To write this"
              + (options.has(UndoOptions.NAMESPACE) || tallies.hasKubernetesObjects()
                  ? ", stop kube-controller-manager and run"
                  : ""),
          writing(run));
    } else if (tallies.hasKubernetesObjects()) {
      out.println(
          "\n"
              + "Start kube-controller-manager when all owners are back. It deletes objects whose"
              + " owner is missing.");
    }
  }

  private void print(String heading, Counted counted) {
    PrintStream out = report.out();
    out.printf("%n%s: %s%n", heading, number(counted.count()));
    counted.keys().forEach(key -> out.println("  " + Printable.of(key)));
    long hidden = counted.count() - counted.keys().size();
    if (hidden > 0) {
      out.printf(
          "  and %s more, which --limit %d lists. All of them by folder:%n",
          number(hidden), counted.count());
      int shown = Math.max(FOLDERS_SHOWN, counted.keys().size());
      counted.folders().stream()
          .limit(shown)
          .forEach(folder ->
              out.printf("  %9s  %s%n", number(folder.count()), Printable.of(folder.prefix())));
      if (counted.folders().size() > shown) {
        out.printf(
            "  and %s in further folders%n",
            number(counted.folders().stream().skip(shown).mapToLong(Folder::count).sum()));
      }
    }
  }

  /** The preview that selects the same keys whenever it runs. */
  private NextCommand pinned(Run run) {
    NextCommand command = given.without(APPLY, RECORD, AT);
    return options.has(DELETED) || options.reversesRecord()
        ? command
        : command.with(REV, run.revision()).with(UNTIL, run.until());
  }

  private NextCommand writing(Run run) {
    NextCommand command = pinned(run).with(APPLY);
    return run.record() == null ? command : command.with(RECORD, run.record());
  }

  private void offer(String purpose, NextCommand command) {
    PrintStream out = report.isJson() ? err : report.out();
    // One write, so that no line of the client's log can split it.
    out.print("%n%s:%n  %s%n".formatted(purpose, command));
    out.flush();
  }

  private void table(String title, List<Changes.Burst> bursts) {
    Instant now = Instant.now();
    report.table(
        title,
        1,
        List.of("COUNT", "BEFORE", "REVISIONS", "BEGAN", "TOOK", "FOR EXAMPLE"),
        bursts,
        burst -> {
          boolean isKnown = burst.firstAgeMillis() != RevisionClock.UNKNOWN;
          return List.of(
              number(burst.changes()),
              "--rev " + (burst.firstRevision() - 1),
              span(burst).toString(),
              isKnown ? TIME.format(now.minusMillis(burst.firstAgeMillis())) : "unknown",
              isKnown ? number((burst.firstAgeMillis() - burst.lastAgeMillis()) / 1000) + " s" : "",
              Printable.of(burst.key()));
        });
  }

  /** An accident deletes many keys in few revisions. */
  private static double suddenness(Changes.Burst burst) {
    return (double) burst.changes()
        * burst.changes()
        / (burst.lastRevision() - burst.firstRevision() + 1);
  }

  private static Span span(Changes.Burst burst) {
    return new Span(burst.firstRevision(), burst.lastRevision());
  }
}
