// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.FileFailure;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.ScratchFile;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the undos of the console, one at a time. Writes go on without the browser. The member keeps
 * the records of the last runs, so that their users can find, continue or reverse them. A reversal
 * is a run too.
 */
@OnLane("load")
final class UndoRuns {
  private static final int JOBS_MAX = 4;
  private static final int RUNS_MAX = 8;
  private static final long RECORD_BYTES_MAX = 128 << 20;

  private record Name(String user, String run) {}

  /** The passes of writes of one undo. */
  private static final class Run {
    final Question.Undo question;
    final int reversals;
    final long startNanos;

    /** Only the lane undo uses the trace. */
    UndoJob.@Nullable Trace trace;

    UndoJob last;
    long writtenEarlier;
    UndoState.@Nullable Result result;

    Run(Question.Undo question, int reversals, long startNanos, UndoJob first) {
      this.question = question;
      this.reversals = reversals;
      this.startNanos = startNanos;
      this.last = first;
    }

    UndoState.Listed listed(long nowNanos) {
      return new UndoState.Listed(
          question,
          reversals,
          TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos),
          result == null ? UndoState.Progress.RUNNING : result.state(),
          writtenEarlier + last.writtenCount());
    }
  }

  private final StoreService store;
  private final RevisionClock clock;
  private final Lane lane;
  private final Lane worker;
  private final EventLog log;

  /** The data directory, which is the only one that a container may let a member write. */
  private final Path directory;

  /** The run that has written last comes last. */
  private final SequencedMap<Name, Run> runs = new LinkedHashMap<>();

  private int jobs;

  UndoRuns(
      StoreService store,
      RevisionClock clock,
      Lane lane,
      Lane worker,
      EventLog log,
      Path directory) {
    this.store = store;
    this.clock = clock;
    this.lane = lane;
    this.worker = worker;
    this.log = log;
    this.directory = directory;
  }

  /** Responds with the preview, or as soon as the writes have been queued. */
  CompletionStage<UndoState> start(
      Caller caller, String user, Question.Undo question, long nowNanos) {
    var job = new UndoJob(store, clock, caller, question);
    var name = new Name(user, question.run());
    Run known = question.apply() ? runs.get(name) : null;
    if (known != null && !known.question.equals(question)) {
      throw Refusal.INVALID_ARGUMENT.because(
          "another undo has the name of this one; choose the changes again");
    }
    if (known != null && known.result == null) {
      return CompletableFuture.completedFuture(stateOf(user, question.run()));
    }
    if (jobs == JOBS_MAX) {
      throw Refusal.RESOURCE_EXHAUSTED.because(
          JOBS_MAX
              + " undos are in progress on this member; try again later, or use cairnutl undo");
    }
    Run reversed =
        question.reverses().isEmpty() ? null : require(new Name(user, question.reverses()));
    if (!question.apply()) {
      return submit(job, null, reversed).thenApply(UndoState.class::cast);
    }
    int reversals = reversed == null ? 0 : reversed.reversals + 1;
    Run run = known == null ? new Run(question, reversals, nowNanos, job) : known;
    run.writtenEarlier += run.last.writtenCount();
    run.last = job;
    run.result = null;
    runs.putLast(name, run);
    var _ =
        submit(job, run, reversed)
            .whenComplete((result, failure) ->
                run.result = failure == null ? result : job.stopped(textOf(failure)));
    // The job may reverse the oldest run, so that is closed after it.
    if (runs.size() > RUNS_MAX) {
      Run oldest = runs.pollFirstEntry().getValue();
      worker.execute(() -> close(oldest));
    }
    return CompletableFuture.completedFuture(new UndoState.Running(0));
  }

  private static String textOf(Throwable failure) {
    return failure instanceof StoreException refusal
            && refusal.reason() instanceof Reason.Refused(Refusal _, String message)
        ? message
        : String.valueOf(failure.getMessage());
  }

  UndoState stateOf(String user, String name) {
    Run run = require(new Name(user, name));
    return run.result == null ? new UndoState.Running(run.last.writtenCount()) : run.result;
  }

  List<UndoState.Listed> list(String user, long nowNanos) {
    return runs.reversed().entrySet().stream()
        .filter(entry -> entry.getKey().user().equals(user))
        .map(entry -> entry.getValue().listed(nowNanos))
        .toList();
  }

  private Run require(Name name) {
    Run run = runs.get(name);
    if (run == null) {
      throw Refusal.NOT_FOUND.because(
          "this member has no record of that undo; it keeps the last "
              + RUNS_MAX
              + " until it restarts, each for the user who has started it");
    }
    return run;
  }

  /** The result completes on the lane load. */
  private CompletableFuture<UndoState.Result> submit(
      UndoJob job, @Nullable Run run, @Nullable Run reversed) {
    jobs++;
    var result = new CompletableFuture<UndoState.Result>();
    worker.execute(() -> {
      try {
        UndoState.Result done = job.run(directory, traceOf(run), traceOf(reversed));
        finish(() -> result.complete(done));
      } catch (ToolException | IOException | RuntimeException e) {
        StoreException refusal = refusalOf(e);
        finish(() -> result.completeExceptionally(refusal));
      }
    });
    return result;
  }

  private void finish(Runnable completion) {
    lane.execute(() -> {
      jobs--;
      completion.run();
    });
  }

  private UndoJob.@Nullable Trace traceOf(@Nullable Run run) throws IOException {
    if (run == null) {
      return null;
    }
    if (run.trace == null) {
      run.trace = new UndoJob.Trace(ScratchFile.open(directory));
    }
    if (run.trace.record.size() > RECORD_BYTES_MAX) {
      throw new IOException("the record has outgrown its " + (RECORD_BYTES_MAX >> 20) + " MiB");
    }
    return run.trace;
  }

  private void close(Run run) {
    try {
      if (run.trace != null) {
        run.trace.record.close();
      }
    } catch (IOException e) {
      log.warn("cannot close the record of an undo", field("error", FileFailure.describe(e)));
    }
  }

  private StoreException refusalOf(Exception failure) {
    return switch (failure) {
      case StoreException refusal -> refusal;
      case ToolException tool -> {
        Reason reason = tool.refusal();
        yield reason == null
            ? Refusal.FAILED_PRECONDITION.because(String.valueOf(tool.getMessage()))
            : new StoreException(reason);
      }
      case UncheckedIOException file -> refusalOf(Objects.requireNonNull(file.getCause()));
      case IOException file ->
          Refusal.FAILED_PRECONDITION.because(
              "the member cannot keep a copy of the keys in '%s': %s; use cairnutl undo"
                  .formatted(directory, FileFailure.describe(file)));
      default -> {
        log.error("an undo failed unexpectedly", field("error", failure.toString()));
        yield Refusal.INTERNAL.because("the undo has failed; the member's log has the details");
      }
    };
  }
}
