// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.archive.OpenArchive;
import io.cairn.cli.archive.TimeArgument;
import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.cli.inspection.Question;
import io.cairn.cli.snapshot.BackupFile;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.environment.FileFailure;
import io.cairn.environment.Printable;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl undo}: lists the changes of a prefix, and puts its keys back as they were. */
public final class UndoCommand implements Command {
  private static final String REV = "--rev";
  private static final String AT = "--at";
  private static final String UNTIL = "--until";
  private static final String APPLY = "--apply";
  private static final String BACKUP = "--backup";
  private static final String ARCHIVE = "--archive-url";
  private static final String MATCH = "--match";
  private static final String REVERT_CHANGED = "--revert-changed";
  private static final String REMOVE_NEW = "--remove-new";
  private static final String REVERSE = "--reverse";
  private static final String LIMIT = "--limit";
  private static final int LIMIT_DEFAULT = 10;

  private final BackendSource backends;

  private UndoCommand(BackendSource backends) {
    this.backends = backends;
  }

  public static CommandSpec specification(BackendSource backends, List<String> arguments) {
    CommandSpec undo =
        new UndoCommand(backends)
            .describedAs(
                "Lists the changes of a prefix, and puts keys back as they were. It writes only"
                    + " with --apply.");
    return OpenArchive.addOptions(EtcdctlOptions.addTo(undo), arguments)
        .addPositional(
            PositionalParamSpec.builder()
                .paramLabel("PREFIX")
                .type(String.class)
                .required(true)
                .description("The keys; '' selects all.")
                .build())
        .addOption(SharedOptions.text(REV, "N", "Go back to this revision."))
        .addOption(
            SharedOptions.text(
                AT, "TIME", "Go back to this time, such as '2026-12-26 14:05' or '10m ago'."))
        .addOption(
            SharedOptions.text(
                BACKUP, "FILE", "Go back to the state in this backup of Cairn or etcd."))
        .addOption(
            SharedOptions.text(
                UNTIL,
                "N|now",
                "Undo only the changes up to this revision, which the preview names."))
        .addOption(
            SharedOptions.text(MATCH, "REGEX", "Take only the keys in which this pattern occurs."))
        .addOption(
            SharedOptions.toggle(REVERT_CHANGED, "Also give changed keys their former values."))
        .addOption(
            SharedOptions.toggle(REMOVE_NEW, "Also delete the keys that did not exist then."))
        .addOption(
            SharedOptions.text(
                REVERSE,
                "REVISIONS",
                "Take back the undo that had the same options and wrote these revisions."))
        .addOption(SharedOptions.toggle(APPLY, "Write, instead of showing a preview."))
        .addOption(
            SharedOptions.text(
                LIMIT, "N", "The rows of each list; default " + LIMIT_DEFAULT + "."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    UndoReport report = new UndoReport(Report.of(arguments, terminal));
    StateReader keys = new StateReader(Inquiries.prefix(arguments), pattern(arguments));
    check(arguments);
    try (CairnClient client = new EtcdctlOptions(arguments).connect()) {
      if (hasAny(arguments, REV, AT, BACKUP, ARCHIVE)) {
        undo(client, keys, arguments, terminal, report);
      } else {
        report.list(
            Inquiries.ask(
                client,
                new Question.History(
                    KeyRange.prefix(keys.prefix()),
                    revision(arguments, UNTIL),
                    Inquiries.count(arguments, LIMIT, LIMIT_DEFAULT, Changes.BURSTS_MAX)),
                Changes.class));
      }
    }
  }

  private static void check(ParseResult arguments) throws ToolException {
    refuse(
        hasAny(arguments, REV) && hasAny(arguments, AT), "--at and --rev are mutually exclusive");
    refuse(
        hasAny(arguments, BACKUP) && hasAny(arguments, ARCHIVE),
        "--backup and --archive-url are mutually exclusive");
    refuse(
        hasAny(arguments, BACKUP) && hasAny(arguments, AT),
        "a backup has no times; leave out --at, or use --rev");
    refuse(
        !hasAny(arguments, REV, AT, BACKUP)
            && hasAny(arguments, APPLY, MATCH, REVERSE, REVERT_CHANGED, REMOVE_NEW, ARCHIVE),
        "name the state to go back to with --rev, --at or --backup; with only a prefix, the command"
            + " lists the changes");
    refuse(
        arguments.matchedOptionValue(APPLY, false) && !hasAny(arguments, UNTIL),
        "--apply needs the --until that a preview names, so run the command without --apply first;"
            + " '--until now' does without a preview");
    long until = revision(arguments, UNTIL);
    refuse(
        hasAny(arguments, REVERSE) && until == 0,
        "--reverse needs the --rev and --until that the undo has printed");
    refuse(
        !hasAny(arguments, BACKUP, ARCHIVE) && until != 0 && until < revision(arguments, REV),
        "--until must not be before --rev");
  }

  private void undo(
      CairnClient client,
      StateReader keys,
      ParseResult arguments,
      Terminal terminal,
      UndoReport report)
      throws ToolException {
    Set<Outcome> actions = EnumSet.of(Outcome.RESTORE);
    if (arguments.matchedOptionValue(REVERT_CHANGED, false)) {
      actions.add(Outcome.REVERT);
    }
    if (arguments.matchedOptionValue(REMOVE_NEW, false)) {
      actions.add(Outcome.REMOVE);
    }
    boolean writes = arguments.matchedOptionValue(APPLY, false);
    Undo undo =
        new Undo(
            client.store(),
            actions,
            writes,
            SharedOptions.number(arguments, LIMIT, LIMIT_DEFAULT),
            // A run that is killed must have left its revisions, for --reverse.
            revision -> {
              terminal.err().print(revision + ",");
              terminal.err().flush();
            });
    Path scratch =
        Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
    try (SavedKeys former = new SavedKeys(scratch);
        SavedKeys seen = new SavedKeys(scratch);
        SavedKeys changed = new SavedKeys(scratch)) {
      long revision = readFormer(client, keys, arguments, terminal, former);
      boolean isReverse = hasAny(arguments, REVERSE);
      long until =
          read(
              client,
              keys,
              revision(arguments, UNTIL),
              seen,
              isReverse ? "the undo can no longer be reversed" : "preview again without --until");
      var run =
          new UndoReport.Run(
              revision,
              until,
              writes,
              hasAny(arguments, AT),
              arguments.matchedOptionValue(REVERSE, ""));
      if (writes) {
        terminal
            .err()
            .printf(
                "Writing. After an interruption, repeat the command %s%nRevisions written: ",
                run.repetition());
      }
      try {
        if (revision(arguments, UNTIL) != 0) {
          keys.changedAfter(client, until, changed);
        }
        if (isReverse) {
          undo.reverse(former, seen, changed, Revisions.parse(run.reversed()));
        } else {
          undo.run(
              former,
              seen,
              key -> changed.find(key).filter(last -> last.version() == 0).isPresent());
        }
      } catch (CairnException e) {
        throw new ToolException(e.getMessage(), e);
      } catch (ToolException e) {
        if (!writes) {
          throw e;
        }
        terminal.err().println();
        report.result(undo, run, false);
        throw incomplete(e, run, hasAny(arguments, BACKUP, ARCHIVE));
      }
      if (writes) {
        terminal.err().println();
      }
      report.result(undo, run, true);
    } catch (IOException | UncheckedIOException e) {
      throw new ToolException(
          "cannot keep a copy of the keys in '%s': %s; set TMPDIR to a writable directory with free space"
              .formatted(
                  scratch,
                  FileFailure.describe(
                      e instanceof UncheckedIOException unchecked
                          ? Objects.requireNonNull(unchecked.getCause())
                          : (IOException) e)),
          e);
    }
    if (undo.firstRefusal().isPresent()) {
      throw new ToolException(
          "the cluster has refused some keys: " + Printable.of(undo.firstRefusal().get()));
    }
  }

  private static ToolException incomplete(
      ToolException failure, UndoReport.Run run, boolean hasCopy) {
    // The usual remedy for a full store would destroy the keys that are to return.
    if (!hasCopy
        && (failure.refusal() instanceof Reason.NoSpace
            || failure.refusal() instanceof Reason.IndexFull)) {
      return new ToolException(
          "the store is full, and a compaction would discard the former keys. First run 'cairnutl"
              + " snapshot save FILE' with one member in --endpoints. When that has succeeded, free"
              + " space, and preview again with: --backup FILE --rev "
              + run.revision(),
          failure);
    }
    return new ToolException(
        failure.getMessage()
            + "; the undo is incomplete, and one more batch may have been written. To continue it,"
            + " repeat the command "
            + run.repetition(),
        failure);
  }

  /** Copies the state to go back to, and returns its revision. */
  private long readFormer(
      CairnClient client,
      StateReader keys,
      ParseResult arguments,
      Terminal terminal,
      SavedKeys target)
      throws ToolException {
    long named = revision(arguments, REV);
    if (hasAny(arguments, BACKUP)) {
      return BackupFile.read(
          arguments.matchedOptionValue(BACKUP, ""),
          backup -> keys.fromRecords(backup.content(), named, target));
    }
    if (hasAny(arguments, ARCHIVE)) {
      return OpenArchive.readState(
          arguments, backends, terminal, state -> keys.fromRecords(state, 0, target));
    }
    return read(
        client,
        keys,
        named != 0 ? named : revisionAt(client, TimeArgument.of(arguments, AT)),
        target,
        "read it from a backup with --backup, or from the archive with --archive-url"
            + (hasAny(arguments, REVERSE)
                ? ". That helps only while the history has the revision of --until"
                : ""));
  }

  private static long revisionAt(CairnClient client, Instant time) throws ToolException {
    // The first request is slow, and its delay would move the time forward.
    var _ = Inquiries.ask(client, new Question.Revision(0), Long.class);
    long revision =
        Inquiries.ask(
            client,
            new Question.Revision(Math.max(0, Duration.between(time, Instant.now()).toMillis())),
            Long.class);
    if (revision == RevisionClock.UNKNOWN) {
      throw new ToolException(
          "no member knows the revision of "
              + time
              + ", because a member remembers times only since its start, and only for some hours;"
              + " use a later time or --rev, or add --archive-url");
    }
    return revision;
  }

  private static long read(
      CairnClient client, StateReader keys, long revision, SavedKeys target, String ifCompacted)
      throws ToolException {
    try {
      return keys.fromCluster(client, revision, target);
    } catch (CairnException e) {
      throw new ToolException(
          e.reason() instanceof Reason.Compacted
              ? (revision == 0
                  ? "a compaction has interrupted the command; repeat it"
                  : "revision %d has been compacted; %s".formatted(revision, ifCompacted))
              : e.getMessage(),
          e);
    }
  }

  /** Returns 0 for the newest revision. */
  private static long revision(ParseResult arguments, String option) throws ToolException {
    if (!hasAny(arguments, option)
        || (option.equals(UNTIL) && arguments.matchedOptionValue(UNTIL, "").equals("now"))) {
      return 0;
    }
    long revision = SharedOptions.number(arguments, option, 0);
    refuse(revision == 0, option + " must be at least 1");
    return revision;
  }

  private static Pattern pattern(ParseResult arguments) throws ToolException {
    try {
      return Pattern.compile(arguments.matchedOptionValue(MATCH, ""));
    } catch (PatternSyntaxException e) {
      throw new ToolException(MATCH + " is not a regular expression: " + e.getDescription(), e);
    }
  }

  private static boolean hasAny(ParseResult arguments, String... options) {
    return Stream.of(options).anyMatch(arguments::hasMatchedOption);
  }

  private static void refuse(boolean condition, String message) throws ToolException {
    if (condition) {
      throw new ToolException(message, ToolException.ARGUMENTS);
    }
  }
}
