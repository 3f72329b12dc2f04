// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.SharedOptions;
import io.cairn.operations.ToolException;
import io.cairn.operations.undo.Outcome;
import io.cairn.operations.undo.Selection;
import io.cairn.operations.undo.Span;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The options of {@code cairnutl undo}. */
record UndoOptions(ParseResult arguments) {
  static final String REV = "--rev";
  static final String AT = "--at";
  static final String UNTIL = "--until";
  static final String APPLY = "--apply";
  static final String BACKUP = "--backup";
  static final String ARCHIVE = "--archive-url";
  static final String MATCH = "--match";
  static final String REVERT_CHANGED = "--revert-changed";
  static final String REMOVE_NEW = "--remove-new";
  static final String REVERSE = "--reverse";
  static final String LIMIT = "--limit";
  static final String DELETED = "--deleted";
  static final String NAMESPACE = "--namespace";
  static final String LIST = "--list";
  static final String RECORD = "--record";
  static final String OTHER_CLUSTER = "--allow-other-cluster";
  static final int LIMIT_DEFAULT = 10;

  static CommandSpec addTo(CommandSpec undo) {
    return undo.addPositional(SharedOptions.operand("PREFIX", "The keys; '' selects all."))
        .addOption(
            SharedOptions.toggle(
                LIST, "List the changes; the default unless a backup or a revision is named."))
        .addOption(
            SharedOptions.text(
                DELETED, "N[-M]", "Restore the keys that these revisions have deleted."))
        .addOption(
            SharedOptions.text(
                NAMESPACE,
                "NAME",
                "Take only this namespace of Kubernetes and its objects. If the API server's prefix"
                    + " is not /registry/, PREFIX must be that prefix."))
        .addOption(
            SharedOptions.text(
                RECORD,
                "FILE",
                "Note the writes in this file, for --reverse. The preview proposes one."))
        .addOption(SharedOptions.text(REV, "N", "Go back to this revision."))
        .addOption(
            SharedOptions.text(
                AT, "TIME", "Go back to this time, such as '2026-12-26 14:05' or '10m ago'."))
        .addOption(
            SharedOptions.text(
                BACKUP, "FILE", "Read this backup of Cairn or etcd; alone, go back to its state."))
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
                "FILE|REVISIONS",
                "Take back the undo that had the same options and wrote this record or these"
                    + " revisions."))
        .addOption(
            SharedOptions.toggle(
                OTHER_CLUSTER,
                "Write keys from the archive or backup of another cluster, such as the one from"
                    + " which this was restored."))
        .addOption(SharedOptions.toggle(APPLY, "Write, instead of showing a preview."))
        .addOption(
            SharedOptions.text(
                LIMIT, "N", "The rows of each list; default " + LIMIT_DEFAULT + "."));
  }

  void check() throws ToolException {
    exclude(AT, REV);
    exclude(BACKUP, ARCHIVE);
    exclude(DELETED, REV, AT, UNTIL, REVERT_CHANGED, REMOVE_NEW);
    exclude(LIST, DELETED, REV, AT);
    exclude(REVERSE, RECORD);
    refuse(has(BACKUP) && has(AT), "a backup has no times; leave out --at, or use --rev");
    refuse(
        lists() && has(APPLY, REVERSE, REVERT_CHANGED, REMOVE_NEW, RECORD),
        "name the change with --deleted, or the state to go back to with --rev, --at or --backup;"
            + " with only a prefix, the command lists the changes");
    refuse(
        has(DELETED) && deleted().isEmpty(),
        "--deleted needs a revision or a range, such as 7 or 7-9");
    refuse(
        has(NAMESPACE) && !text(NAMESPACE).matches("[a-z0-9-]+"),
        "--namespace needs the name of one namespace");
    refuse(
        isSet(APPLY) && !has(UNTIL, DELETED),
        "--apply needs the --until that a preview names, so run the command without --apply first;"
            + " '--until now' does without a preview");
    long until = revision(UNTIL);
    refuse(
        has(REVERSE) && until == 0 && !(has(DELETED) && reversesRecord()),
        "--reverse needs the other options that the undo has printed");
    refuse(
        reversesRecord() && !Files.isRegularFile(Path.of(text(REVERSE))),
        "there is no record '" + text(REVERSE) + "'; reverse an undo on the machine that ran it");
    refuse(
        !has(BACKUP, ARCHIVE) && until != 0 && until < revision(REV),
        "--until must not be before --rev");
  }

  boolean lists() {
    return isSet(LIST) || !has(DELETED, REV, AT, BACKUP);
  }

  boolean undoesPuts() {
    return isSet(REVERT_CHANGED) || isSet(REMOVE_NEW);
  }

  boolean reversesRecord() {
    return !text(REVERSE).matches("[\\d,-]*");
  }

  Optional<Span> deleted() {
    return Span.parse(text(DELETED));
  }

  Selection selection() throws ToolException {
    try {
      return new Selection(
          Inquiries.prefix(arguments), Pattern.compile(text(MATCH)), text(NAMESPACE));
    } catch (PatternSyntaxException e) {
      throw new ToolException(MATCH + " is not a regular expression: " + e.getDescription(), e);
    }
  }

  Set<Outcome> actions() {
    Set<Outcome> actions = EnumSet.of(Outcome.RESTORE);
    if (isSet(REVERT_CHANGED)) {
      actions.add(Outcome.REVERT);
    }
    if (isSet(REMOVE_NEW)) {
      actions.add(Outcome.REMOVE);
    }
    return actions;
  }

  /** Returns 0 for the newest revision. */
  long revision(String option) throws ToolException {
    if (!has(option) || (option.equals(UNTIL) && text(UNTIL).equals("now"))) {
      return 0;
    }
    long revision = SharedOptions.number(arguments, option, 0);
    refuse(revision == 0, option + " must be at least 1");
    return revision;
  }

  /** Whether any of the options is given. */
  boolean has(String... options) {
    return Stream.of(options).anyMatch(arguments::hasMatchedOption);
  }

  boolean isSet(String toggle) {
    return arguments.matchedOptionValue(toggle, false);
  }

  String text(String option) {
    return arguments.matchedOptionValue(option, "");
  }

  private void exclude(String option, String... others) throws ToolException {
    for (String other : others) {
      refuse(has(option) && has(other), option + " and " + other + " are mutually exclusive");
    }
  }

  private static void refuse(boolean condition, String message) throws ToolException {
    if (condition) {
      throw new ToolException(message, ToolException.ARGUMENTS);
    }
  }
}
