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
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the undos of the console, one at a time. Writes go on without the browser. The member keeps
 * the records of the last runs, so that their users can continue or reverse them.
 */
@OnLane("load")
final class UndoRuns {
  private static final int JOBS_MAX = 4;
  private static final int RUNS_MAX = 8;
  private static final long RECORD_BYTES_MAX = 128 << 20;

  private record Name(String user, String run) {}

  /** The passes of writes of one undo. */
  private static final class Run {
    /** Only the lane undo uses the file. */
    @Nullable FileChannel record;

    UndoJob last;
    UndoState.@Nullable Result result;

    Run(UndoJob first) {
      last = first;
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
  CompletionStage<UndoState> start(Caller caller, String user, Question.Undo question) {
    var job = new UndoJob(store, clock, caller, question);
    var name = new Name(user, question.run());
    Run known = question.reverse() ? require(name) : runs.get(name);
    if (question.apply() && known != null && known.result == null) {
      return CompletableFuture.completedFuture(stateOf(user, question.run()));
    }
    if (jobs == JOBS_MAX) {
      throw Refusal.RESOURCE_EXHAUSTED.because(
          JOBS_MAX
              + " undos are in progress on this member; try again later, or use cairnutl undo");
    }
    if (!question.apply()) {
      return submit(job, question.reverse() ? known : null).thenApply(UndoState.class::cast);
    }
    Run run = known == null ? new Run(job) : known;
    run.last = job;
    run.result = null;
    runs.putLast(name, run);
    if (runs.size() > RUNS_MAX) {
      Run oldest = runs.pollFirstEntry().getValue();
      worker.execute(() -> close(oldest));
    }
    var _ =
        submit(job, run)
            .whenComplete((result, failure) ->
                run.result =
                    failure == null ? result : job.stopped(String.valueOf(failure.getMessage())));
    return CompletableFuture.completedFuture(new UndoState.Running(0));
  }

  UndoState stateOf(String user, String name) {
    Run run = require(new Name(user, name));
    return run.result == null ? new UndoState.Running(run.last.writtenCount()) : run.result;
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
  private CompletableFuture<UndoState.Result> submit(UndoJob job, @Nullable Run run) {
    jobs++;
    var result = new CompletableFuture<UndoState.Result>();
    worker.execute(() -> {
      try {
        UndoState.Result done = job.run(directory, run == null ? null : recordOf(run));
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

  private FileChannel recordOf(Run run) throws IOException {
    if (run.record == null) {
      run.record = ScratchFile.open(directory);
    }
    if (run.record.size() > RECORD_BYTES_MAX) {
      throw new IOException("the record has outgrown its " + (RECORD_BYTES_MAX >> 20) + " MiB");
    }
    return run.record;
  }

  private void close(Run run) {
    try {
      if (run.record != null) {
        run.record.close();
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
