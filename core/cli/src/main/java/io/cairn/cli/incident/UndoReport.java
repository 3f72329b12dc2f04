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
import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.operations.undo.Outcome;
import io.cairn.operations.undo.Revisions;
import io.cairn.operations.undo.Span;
import io.cairn.operations.undo.Surroundings;
import io.cairn.operations.undo.Tallies;
import io.cairn.spi.store.Bytes;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The output of {@code cairnutl undo}. Each step ends with the next command. */
record UndoReport(
    Report report, PrintStream err, UndoOptions options, NextCommand given, Set<String> warnings) {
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
      Map<String, Counted> outcomes,
      @Nullable Surroundings surroundings,
      Set<String> warnings) {}

  /** The list as JSON. */
  record Listed(
      long revision,
      long oldestRevision,
      List<Burst> deletions,
      List<Burst> puts,
      Set<String> warnings) {}

  /**
   * The surroundings of a preview. {@code isMovable} says whether they come from the source, which
   * can then serve other bounds.
   */
  record Drawing(Surroundings around, Instant now, boolean isMovable) {}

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

  /** Makes a warning a part of the output, once. */
  void warn(String text) {
    if (warnings.add(text)) {
      (report.isJson() ? err : report.out()).println("Warning: " + text + ".");
    }
  }

  /** The ages of {@code changes} refer to {@code now}. */
  void list(Changes changes, Instant now, @Nullable Span namespaceDeletion, long clusterRevision) {
    if (report.isJson()) {
      report.json(
          new Listed(
              changes.revision(),
              changes.oldestRevision(),
              changes.deletions(),
              changes.puts(),
              warnings));
      return;
    }
    PrintStream out = report.out();
    out.printf(
        "The history has the revisions %d to %d.%n", changes.oldestRevision(), changes.revision());
    if (changes.oldestRevision() > 1) {
      out.println("The oldest rows may lack their beginning. " + whereEarlierChangesAre());
    }
    var tables = new BurstTables(report, now);
    tables.list("Deletions", changes.deletions(), span -> DELETED + " " + span);
    tables.list(
        "Puts",
        changes.puts(),
        span ->
            "%s %d %s %d %s"
                .formatted(REV, span.first() - 1, UNTIL, span.last(), UndoOptions.REVERT_CHANGED));
    NextCommand next = given.without(LIST, UNTIL, LIMIT);
    if (!changes.puts().isEmpty()) {
      Burst row = newestSudden(changes.puts());
      offer(
          "To revert a row of puts, preview with its options. For the row of "
              + Report.counted(row.changes(), "put"),
          between(next.with(UndoOptions.REVERT_CHANGED), Span.of(row)));
    }
    if (namespaceDeletion != null) {
      offer(
          "To preview the return of what was deleted while the namespace was terminating",
          next.with(DELETED, namespaceDeletion));
    } else if (!changes.deletions().isEmpty()) {
      Burst row = mostSudden(changes.deletions());
      offer(
          "To preview the return of a row's keys, use its options. For the row of "
              + Report.counted(row.changes(), "deletion"),
          next.with(DELETED, Span.of(row)));
    } else if (options.has(BACKUP)) {
      offer(
          "The backup has no deletion of these keys. To preview a return to its state",
          next.with(REV, changes.revision()).with(UNTIL, clusterRevision));
    } else {
      out.println("\nThe history has no deletion of these keys.");
      if (options.has(UndoOptions.NAMESPACE)) {
        out.println(
            "If the API server's --etcd-prefix is not /registry, name exactly that prefix.");
      }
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

  void result(Run run, @Nullable Drawing drawing, boolean isComplete) {
    boolean applied = options.isSet(APPLY);
    Tallies tallies = run.tallies();
    if (report.isJson()) {
      Map<String, Counted> named = new LinkedHashMap<>();
      tallies.forEach((outcome, tally) ->
          named.put(outcome.name().toLowerCase(Locale.ROOT), Counted.of(tally)));
      String record = applied && run.record() != null ? run.record().toString() : null;
      report.json(
          new Result(
              applied,
              run.revision(),
              run.until(),
              run.written().toString(),
              record,
              named,
              drawing == null ? null : drawing.around(),
              warnings));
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
    if (drawing != null) {
      new BurstTables(report, drawing.now())
          .draw(options.undoesPuts() ? "Changes" : "Deletions", drawing.around());
    }
    tallies.forEach((outcome, tally) -> {
      print(applied ? outcome.applied : outcome.planned, tally);
      if (outcome == Outcome.STILL_TERMINATING || outcome == Outcome.UNINSTALLED) {
        tally.keys.stream().findFirst().ifPresent(key -> offerUnmarking(run, tally, key));
      }
    });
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
    if (drawing != null && drawing.isMovable()) {
      offerOtherBounds(drawing.around(), pinned(run));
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
              + (warnings.isEmpty() ? "" : " despite the warning at the top")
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

  private void offerUnmarking(Run run, Tallies.Tally tally, Bytes key) {
    long mark = Objects.requireNonNull(tally.revisions.get(key));
    offer(
        "To take back such a mark, go back to the revision before it. For the first of these",
        between(
            pinned(run)
                .without(DELETED, BACKUP, UndoOptions.REMOVE_NEW)
                .with(UndoOptions.REVERT_CHANGED)
                .with(UndoOptions.MATCH, "^" + Pattern.quote(key.toUtf8()) + "$"),
            new Span(mark, Math.max(mark, run.tallies().currentRevision()))));
  }

  private void offerOtherBounds(Surroundings around, NextCommand same) {
    if (around.cutAt() != 0) {
      report
          .out()
          .printf(
              "%nWarning: the history begins at revision %d, so it may lack the beginning of this"
                  + " change.%n%s%n",
              around.cutAt(), whereEarlierChangesAre());
    }
    if (options.has(BACKUP) && around.after().isEmpty()) {
      report
          .out()
          .println(
              "\n"
                  + "The backup may lack the end of this change. To find the keys that were deleted"
                  + " after the backup, also preview with --backup alone.");
    }
    if (around.lacksTimes()) {
      report
          .out()
          .println(
              "\n"
                  + "The rates of these changes are unknown, so the selection may include routine"
                  + " changes around the accident. Check its keys. A backup gives no rates, nor"
                  + " does a member that has restarted since.");
    } else if (around.routineInside() > 0) {
      report
          .out()
          .printf(
              "%nAt the rate before and after, about %s of the selected changes may be routine.%n",
              number(around.routineInside()));
    }
    Function<Span, NextCommand> moved =
        span -> options.has(DELETED) ? same.with(DELETED, span) : between(same, span);
    if (around.selection().first() < around.selection().last()) {
      report
          .out()
          .println(
              "\n"
                  + "Any revision can be a bound. To leave out the keys that contain TEXT, add"
                  + " --match '^(?!.*TEXT)'.");
    }
    around.earlier().ifPresent(span -> offer("Wider, with the row before", moved.apply(span)));
    around.later().ifPresent(span -> offer("Wider, with the row after", moved.apply(span)));
    around
        .core()
        .ifPresent(row ->
            offer(
                "Narrower, only the row of %s, without the other %s"
                    .formatted(
                        number(row.changes()),
                        number(Surroundings.count(around.selected()) - row.changes())),
                moved.apply(Span.of(row))));
  }

  private String whereEarlierChangesAre() {
    return options.has(ARCHIVE)
        ? "For earlier changes, list a backup with --backup FILE --list."
        : "For compacted changes, list with --archive-url URL, or with %s--backup FILE --list."
            .formatted(options.has(BACKUP) ? "an older " : "");
  }

  private void print(String heading, Tallies.Tally tally) {
    Counted counted = Counted.of(tally);
    PrintStream out = report.out();
    out.printf("%n%s: %s%n", heading, number(counted.count()));
    for (Bytes key : counted.keys()) {
      Long revision = tally.revisions.get(key);
      out.println("  " + Printable.of(key) + (revision == null ? "" : "  at " + revision));
    }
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

  private static NextCommand between(NextCommand command, Span span) {
    return command.with(REV, span.first() - 1).with(UNTIL, span.last());
  }

  private static Burst mostSudden(List<Burst> rows) {
    return Collections.max(rows, Comparator.comparingDouble(Burst::suddenness));
  }

  /** Keys are created before they are overwritten, and often in fewer and larger requests. */
  static Burst newestSudden(List<Burst> rows) {
    ToDoubleFunction<Burst> pace =
        row -> Math.log((double) row.changes()) * row.changes() / (row.millis() + 1000.0);
    double highest = rows.stream().mapToDouble(pace).max().orElseThrow();
    return rows.stream()
        .filter(row -> pace.applyAsDouble(row) >= highest / 2)
        .max(Comparator.comparingLong(Burst::firstRevision))
        .orElseThrow();
  }
}
