// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.collect.EvictingQueue;
import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.disk.Trace;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one history on an engine and on the model, and throws a {@link BrokenRule} if they differ.
 */
final class Execution {
  /** What the writer is doing. */
  enum Phase {
    DURING_OPEN,
    AFTER_OPEN,
    DURING_COMMIT,
    AFTER_COMMIT,
    DURING_BARRIER,
    AFTER_BARRIER,
    DURING_RECLAIM,
    AFTER_RECLAIM,
    DURING_CLOSE,
    AFTER_CLOSE,
    AFTER_THE_ERROR
  }

  /**
   * The start of a phase, the current state, and the states that a crash in this phase may leave.
   *
   * @param edits those of the latest commit
   */
  record Mark(
      Phase phase, String step, List<Edit> edits, Contents contents, List<Contents> recoverable) {
    @Override
    public String toString() {
      return phase.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " (" + step + ")";
    }
  }

  private static final int RETURNED_KEPT = 50_000;

  /** The allowance for the files that {@link StorageOptions#openFilesMax} excludes. */
  private static final int OTHER_FILES = 24;

  private final Subject subject;
  private final Path directory;
  private final @Nullable Trace trace;
  private final @Nullable Fault fault;
  private final AtomicInteger stepsBegun = new AtomicInteger();
  private final List<Mark> marks = new ArrayList<>();
  private final Map<Integer, CheckedView> views = new TreeMap<>();
  private final Queue<CheckedView.Returned> returned = EvictingQueue.create(RETURNED_KEPT);

  /** The state at the last barrier, and all later states. */
  private final List<Contents> recoverable;

  private List<Edit> latestEdits = List.of();
  private Contents now = Contents.EMPTY;

  /** The state that a failed commit would have led to, until the engine has been reopened. */
  private @Nullable Contents failedState;

  private @Nullable StorageEngine engine;
  private @Nullable StorageEngine previous;
  private Rivals rivals = Rivals.NONE;
  private Phase phase = Phase.DURING_OPEN;
  private String position = "at the start";
  private boolean faultReported;

  /** {@code recoverable} are the states in which the engine may open. */
  Execution(
      Subject subject,
      Path directory,
      List<Contents> recoverable,
      @Nullable Trace trace,
      @Nullable Fault fault) {
    this.subject = subject;
    this.directory = directory;
    this.recoverable = new ArrayList<>(recoverable);
    this.trace = trace;
    this.fault = fault;
  }

  /**
   * Opens the engine, runs the steps, reads everything, reopens the engine and closes it. The run
   * ends early when the engine reports an injected fault.
   *
   * @return the phases of the run, which match the marks in the trace
   */
  List<Mark> run(List<Step> steps) {
    try {
      new Task(() -> runAndRelease(steps)).join(stepsBegun::get);
    } catch (BrokenRule e) {
      throw new BrokenRule(
          e.rule(), position + ": " + e.getMessage(), Objects.requireNonNullElse(e.getCause(), e));
    }
    return marks;
  }

  static void requirePlausible(StorageSize size) {
    if (size.inUseBytes() < 0 || size.inUseBytes() > size.allocatedBytes()) {
      throw new BrokenRule("S10", "the engine reports the impossible " + size);
    }
  }

  private void runAndRelease(List<Step> steps) {
    try (Release _ = this::release) {
      try {
        open(Subject.MEBIBYTES);
        for (int i = 0; i < steps.size(); i++) {
          position = "in step " + (i + 1);
          execute(steps.get(i));
        }
        position = "after the last step";
        execute(Steps.readAll());
        execute(Steps.reopen(Subject.MEBIBYTES));
        close();
      } catch (RuntimeException e) {
        boolean wasWriting = phase == Phase.DURING_COMMIT || phase == Phase.DURING_BARRIER;
        requireReportOfFault(e);
        enter(Phase.AFTER_THE_ERROR);
        if (wasWriting) {
          requireRefusals();
        }
      }
    }
    List<String> open = Subject.openFiles(directory);
    if (!open.isEmpty() && !subject.mayLeakFiles()) {
      throw new BrokenRule("S11", "no engine is open, but these files are: " + open);
    }
  }

  private void execute(Step step) {
    stepsBegun.incrementAndGet();
    switch (step) {
      case Step.Commit commit -> commit(commit.edits());
      case Step.FailCommit commit -> failCommit(Batch.expand(commit.edits()));
      case Step.Simple.BARRIER -> barrier();
      case Step.Simple.RECLAIM -> reclaim();
      case Step.Simple.STOP_RECLAIMING -> engine().stopReclaiming();
      case Step.Simple.OPEN_TWICE -> openTwice();
      case Step.Simple.READ_ALL -> {
        read(Steps.NEW_VIEW, CheckedView::readAll);
        requirePlausible(engine().size());
      }
      case Step.Reopen reopen -> {
        close();
        open(reopen.mebibytes());
      }
      case Step.OpenView open -> views.computeIfAbsent(open.view(), _ -> newView());
      case Step.CloseView close -> closeView(close.view());
      case Step.Get get -> read(get.view(), view -> view.get(get.table(), get.keys()));
      case Step.Scan scan -> read(scan.view(), view -> view.scan(scan));
      case Step.Race race -> race(race);
      case Step.OnOtherThread other -> new Task(() -> execute(other.step())).join(stepsBegun::get);
    }
  }

  private void open(int mebibytes) {
    enter(Phase.DURING_OPEN);
    engine = subject.open(directory, mebibytes);

    Contents found = Contents.of(engine, Steps.TABLES);
    List<Contents> allowed = subject.isDurable() ? recoverable : List.of(Contents.EMPTY);
    now =
        allowed.reversed().stream()
            .filter(state -> state.size() == found.size() && found.findDifference(state).isEmpty())
            .findFirst()
            .orElseThrow(() -> blameForOpening(found, allowed));
    enter(Phase.AFTER_OPEN);
  }

  /** A second scan tells a wrong state from a wrong read of the right one. */
  private BrokenRule blameForOpening(Contents found, List<Contents> allowed) {
    RuntimeException rereading = null;
    try {
      Optional<String> misread = found.findDifference(Contents.of(engine(), Steps.TABLES));
      if (misread.isPresent()) {
        return new BrokenRule(
            "S6",
            "two scans of the same state differ, as if a cursor took an error for its end; in the"
                + " first, "
                + misread.get());
      }
    } catch (RuntimeException e) {
      rereading = e; // This must not pass for the report of an injected fault.
    }
    List<Contents> states =
        Stream.concat(allowed.stream(), Stream.ofNullable(failedState)).toList();
    boolean isTorn =
        IntStream.range(1, states.size())
            .anyMatch(i -> found.isBetween(states.get(i - 1), states.get(i)));
    Contents nearest = Collections.min(allowed, Comparator.comparingInt(found::distanceTo));
    return new BrokenRule(
        subject.isDurable() ? "S4" : "S13",
        "the engine opens in a state that is not allowed"
            + (isTorn ? ", with only a part of one batch (S3)" : "")
            + "; compared with the nearest allowed state, "
            + found.findDifference(nearest).orElseThrow(),
        rereading);
  }

  private void commit(List<Edit> edits) {
    latestEdits = edits;
    List<Mutation> mutations = Batch.expand(edits);
    Batch batch =
        new Batch(
            mutations,
            at -> {
              if (at == mutations.size() / 2 || at == mutations.size() - 1) {
                rivals.inCommit();
              }
            });
    now = now.after(mutations);
    recoverable.add(now);
    enter(Phase.DURING_COMMIT);
    rivals.committing(mutations, now);
    engine().commit(batch);
    rivals.committed();
    batch.takeBack();
    enter(Phase.AFTER_COMMIT);
  }

  private void failCommit(List<Mutation> mutations) {
    if (mutations.isEmpty()) {
      return;
    }
    Batch batch =
        new Batch(
            mutations,
            at -> {
              if (at == mutations.size() - 1) {
                throw new IllegalStateException("the test makes this batch fail");
              }
            });
    if (thrownBy(() -> engine().commit(batch)) == null) {
      throw new BrokenRule("S3", "a commit returns although it could not read its whole batch");
    }
    requireRefusals();
    failedState = now.after(mutations);
    execute(Steps.reopen(Subject.MEBIBYTES));
    failedState = null;
  }

  private void barrier() {
    enter(Phase.DURING_BARRIER);
    engine().barrier();
    recoverable.clear();
    recoverable.add(now);
    enter(Phase.AFTER_BARRIER);
  }

  /** After a failed reclaim, an engine may either refuse work or keep all its promises. */
  private void reclaim() {
    enter(Phase.DURING_RECLAIM);
    tolerateFault(reclaiming());
    enter(Phase.AFTER_RECLAIM);
  }

  /** A reclaim may stop for an open view (S10). A fault must still be reported properly. */
  private Runnable reclaiming() {
    StorageEngine reclaimed = engine();
    boolean mayStop = !views.isEmpty() && fault == null;
    return () -> {
      try {
        reclaimed.reclaim();
      } catch (StorageException.Full e) {
        if (!mayStop) {
          throw e;
        }
      }
    };
  }

  private void race(Step.Race race) {
    try (Rivals started =
        switch (race.rival()) {
          case READERS -> new Readers(engine(), now);
          // Each reclaim may write all data to the trace.
          case RECLAIMER -> new Reclaimer(reclaiming(), trace == null ? 200 : 1);
        }) {
      rivals = started;
      for (Step step : race.steps()) {
        started.beforeStep();
        execute(step);
      }
    } finally {
      rivals = Rivals.NONE;
    }
    enter(race.rival() == Step.Rival.RECLAIMER ? Phase.AFTER_RECLAIM : phase);
    execute(Steps.readAll());
  }

  private void openTwice() {
    if (previous != null) {
      previous.close();
    }
    RuntimeException thrown = thrownBy(() -> subject.open(directory, Subject.MEBIBYTES).close());
    if (subject.isDurable() ? !(thrown instanceof StorageException.InUse) : thrown != null) {
      throw new BrokenRule("S9", "a second open " + outcome(thrown), thrown);
    }
  }

  private void read(int number, Consumer<CheckedView> read) {
    CheckedView open = views.get(number);
    if (open != null) {
      read.accept(open);
      return;
    }
    try (CheckedView view = newView()) {
      read.accept(view);
    }
  }

  private CheckedView newView() {
    return new CheckedView(engine().view(), now, returned::add);
  }

  private void closeView(int number) {
    try (CheckedView view = views.remove(number)) {
      if (view != null) {
        view.readAll();
      }
    }
  }

  private void close() {
    List.copyOf(views.keySet()).forEach(this::closeView);
    if (trace == null) {
      long open = Subject.openFiles(directory).stream().distinct().count();
      if (open > StorageOptions.OPEN_FILES_MIN + OTHER_FILES) {
        throw new BrokenRule(
            Subject.ANY_RULE,
            "%d files are open, but openFilesMax is %d"
                .formatted(open, StorageOptions.OPEN_FILES_MIN));
      }
    }
    enter(Phase.DURING_CLOSE);
    previous = engine();
    engine = null;
    previous.close();
    enter(Phase.AFTER_CLOSE);
    returned.forEach(CheckedView.Returned::requireUnchanged);
  }

  private void release() {
    views.values().forEach(view -> tolerateFault(view::close));
    if (engine != null) {
      tolerateFault(engine::close);
    }
  }

  /** Tries each call twice, because an engine may forget its failure once it has reported it. */
  private void requireRefusals() {
    StorageEngine failed = engine();
    for (int round = 0; round < 2; round++) {
      requireRefusal("view", () -> failed.view().close());
      requireRefusal("size", failed::size);
      requireRefusal("an empty commit", () -> failed.commit(List.of()));
      requireRefusal(
          "commit", () -> failed.commit(Batch.expand(List.of(Steps.delete(Steps.A, "00")))));
      requireRefusal("barrier", failed::barrier);
      requireRefusal("reclaim", failed::reclaim);
    }
  }

  private static void requireRefusal(String call, Runnable work) {
    RuntimeException thrown = thrownBy(work);
    if (!(thrown instanceof StorageException.Refused)) {
      throw new BrokenRule(
          "S7",
          "after a failed commit or barrier, " + call + " is not refused but " + outcome(thrown),
          thrown);
    }
  }

  private void tolerateFault(Runnable work) {
    RuntimeException thrown = thrownBy(work);
    if (thrown != null) {
      requireReportOfFault(thrown);
    }
  }

  private void requireReportOfFault(RuntimeException thrown) {
    if (fault == null) {
      throw Task.blame(thrown);
    }
    FaultReports.require(fault, thrown, !faultReported, directory);
    faultReported = true;
  }

  private void enter(Phase next) {
    phase = next;
    marks.add(new Mark(next, position, latestEdits, now, List.copyOf(recoverable)));
    if (trace != null) {
      trace.mark();
    }
  }

  private StorageEngine engine() {
    return Objects.requireNonNull(engine);
  }

  private static String outcome(@Nullable RuntimeException thrown) {
    return thrown == null ? "succeeds" : "throws " + thrown;
  }

  private static @Nullable RuntimeException thrownBy(Runnable work) {
    try {
      work.run();
      return null;
    } catch (RuntimeException e) {
      return e;
    }
  }

  /** Keeps a failure of the clean-up from hiding the failure of the history. */
  private interface Release extends AutoCloseable {
    @Override
    void close();
  }
}
