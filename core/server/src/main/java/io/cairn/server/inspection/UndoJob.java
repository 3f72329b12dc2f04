// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.operations.undo.HistoryTimes;
import io.cairn.operations.undo.Outcome;
import io.cairn.operations.undo.Pacer;
import io.cairn.operations.undo.Planner;
import io.cairn.operations.undo.RunRecord;
import io.cairn.operations.undo.Scratch;
import io.cairn.operations.undo.Selection;
import io.cairn.operations.undo.Span;
import io.cairn.operations.undo.Surroundings;
import io.cairn.operations.undo.SurroundingsReader;
import io.cairn.operations.undo.Tallies;
import io.cairn.operations.undo.Undo;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One preview or one pass of writes of the console, with the permissions of its user. */
@OnLane("undo")
final class UndoJob {
  /** The response to a refused write has the key's value. */
  private static final int WRITES_IN_FLIGHT_MAX = 16;

  private static final int TEXT_CHARS_MAX = 256;
  private static final String TITLE = "undo";

  private final Question.Undo question;
  private final Span span;
  private final MemberHistory history;
  private final Tallies tallies;
  private final List<String> notices = new ArrayList<>();

  // The lane undo writes this, and the lane load reads the progress from it.
  private volatile @Nullable Undo undo;

  /** Checks the question, on any lane. */
  UndoJob(StoreService store, RevisionClock clock, Caller caller, Question.Undo question) {
    this.question = question;
    this.span = spanOf(question);
    var keys = new Selection(question.prefix(), patternOf(question), question.namespace());
    var call = new DetachedCall(caller.call().remoteAddress());
    var user =
        new Caller(caller.token(), caller.certificateName(), true, caller.viaGateway(), call);
    this.history = new MemberHistory(store, user, keys, clock, new MemberHistory.Allowance());
    this.tallies = new Tallies(keys, UndoState.Group.ROWS_MAX);
  }

  /** Any thread may ask. */
  long writtenCount() {
    Undo running = undo;
    return running == null ? 0 : running.writtenCount();
  }

  /** What a reversal needs to know of a run. */
  static final class Trace {
    final FileChannel record;

    /** A revision at which the keys were as the run found them; 0 before its first pass. */
    long foundAt;

    Trace(FileChannel record) {
      this.record = record;
    }
  }

  /**
   * Plans, and writes unless this is a preview.
   *
   * @param own the trace of this run; a preview has none
   * @param reversed the trace of the run to take back
   */
  UndoState.Result run(Path directory, @Nullable Trace own, @Nullable Trace reversed)
      throws ToolException {
    try (Scratch scratch = new Scratch(directory)) {
      var planner = new Planner(history, history, scratch, tallies, notices::add);
      RunRecord record = own == null ? null : RunRecord.in(own.record, TITLE, scratch);
      if (own != null && own.foundAt == 0) {
        own.foundAt = reversed == null ? span.last() : history.header().revision();
      }
      Planner.Plan plan =
          reversed == null
              ? plan(planner)
              : planner.ofRecord(
                  RunRecord.in(reversed.record, TITLE, scratch),
                  span.first() - 1,
                  reversed.foundAt);
      var pacer = new Pacer(WRITES_IN_FLIGHT_MAX, notices::add);
      var running = new Undo(history, question.apply(), pacer, tallies, record);
      undo = running;
      try {
        running.run(plan);
      } catch (ToolException e) {
        throw Undo.adviceIfFull(e, "take the keys from that backup with cairnutl undo")
            .map(ToolException::new)
            .orElse(e);
      } finally {
        if (record != null) {
          record.save();
        }
      }
      running.firstRefusal().ifPresent(text -> notices.add("The first refusal: " + text));
      return result(
          plan.until(), record == null && reversed == null ? draw(plan, scratch) : null, null);
    }
  }

  /** The result of writes that have stopped early. */
  UndoState.Result stopped(String failure) {
    return result(span.last(), null, failure);
  }

  private UndoState.Result result(
      long until, UndoState.@Nullable Drawing drawing, @Nullable String failure) {
    Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
    tallies.forEach((outcome, _) -> outcomes.add(outcome));
    boolean isIncomplete =
        outcomes.contains(Outcome.REFUSED) || outcomes.contains(Outcome.TERMINATING);
    return new UndoState.Result(
        failure != null
            ? UndoState.Progress.STOPPED
            : isIncomplete ? UndoState.Progress.INCOMPLETE : UndoState.Progress.FINISHED,
        until,
        UndoState.Group.listOf(tallies, question.apply()),
        tallies.hasKubernetesObjects(),
        drawing,
        notices,
        failure);
  }

  private Planner.Plan plan(Planner planner) throws ToolException {
    if (!question.deleted().isEmpty()) {
      return planner.ofDeletions(span);
    }
    Set<Outcome> actions = EnumSet.of(Outcome.RESTORE);
    if (question.revertChanged()) {
      actions.add(Outcome.REVERT);
    }
    if (question.removeNew()) {
      actions.add(Outcome.REMOVE);
    }
    return planner.ofState(question.revision(), question.until(), actions);
  }

  private UndoState.@Nullable Drawing draw(Planner.Plan plan, Scratch scratch) {
    if (plan.revision() >= plan.until()) {
      return null;
    }
    var selected = new Span(plan.revision() + 1, plan.until());
    boolean withPuts = question.revertChanged() || question.removeNew();
    HistoryTimes times = history.times();
    try {
      Surroundings around =
          new SurroundingsReader(history.keys(), selected, withPuts, times, scratch)
              .read(history, tallies);
      return new UndoState.Drawing(around, around.lacksTimes(), around.routineInside());
    } catch (ToolException | StoreException e) {
      // A failure outside the selection must not prevent the undo.
      notices.add("Warning: cannot show the changes around the selection: " + e.getMessage());
      return null;
    }
  }

  private static Span spanOf(Question.Undo question) {
    if (!question.deleted().isEmpty()) {
      return Span.parse(question.deleted())
          .orElseThrow(() -> invalid("enter a revision or a range, such as 7 or 7-9"));
    }
    boolean isOpen = question.until() == 0 && !question.apply() && question.reverses().isEmpty();
    if (question.revision() < 1 || (question.until() < question.revision() && !isOpen)) {
      throw invalid("the two revisions must be at least 1, and in order");
    }
    return new Span(question.revision() + 1, question.until());
  }

  /** A member takes no regular expression from a client, because one can run for ever. */
  private static Pattern patternOf(Question.Undo question) {
    if (Math.max(question.only().length(), question.except().length()) > TEXT_CHARS_MAX) {
      throw invalid("a text to look for may have at most " + TEXT_CHARS_MAX + " characters");
    }
    String only = Pattern.quote(question.only());
    return Pattern.compile(
        question.except().isEmpty()
            ? only
            : "(?s)^(?!.*%s).*%s".formatted(Pattern.quote(question.except()), only));
  }

  private static StoreException invalid(String message) {
    return Refusal.INVALID_ARGUMENT.because(message);
  }

  /** Outlives the request that has started it. The audit log still names the client. */
  private record DetachedCall(String remoteAddress) implements Caller.Endless {}
}
