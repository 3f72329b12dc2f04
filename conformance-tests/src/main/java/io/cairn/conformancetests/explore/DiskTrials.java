// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.disk.Cut;
import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.disk.Recording;
import io.cairn.conformancetests.disk.Trace;
import io.cairn.conformancetests.explore.Execution.Mark;
import io.cairn.conformancetests.explore.Execution.Phase;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs histories under a trace, with power cuts or with disk faults. */
final class DiskTrials {
  /**
   * A recovered engine must accept work. The state shrinks, to expose the remains of longer files.
   */
  private static final List<Step> AFTER_RECOVERY =
      List.of(
          Steps.commit(
              Steps.deleteRange(Steps.A, "", ""), Steps.put(Steps.AB, "7265", Steps.noise(3, 0))),
          Steps.barrier());

  private static final int SECOND_CUTS = 4;
  private static final int CUTS_AFTER_A_FAULT = 4;

  private static final Injection OTHER_CALLS =
      new Injection("EIO", Fault.FAILED_WRITE, Fault.SHORT_WRITE, Recording::otherSites);

  /** Together these can fail each call that is traced. */
  private static final List<Injection> IO_ERRORS =
      List.of(
          OTHER_CALLS,
          Injection.of(Fault.FAILED_READ),
          Injection.of(Fault.FAILED_WRITE),
          Injection.of(Fault.FAILED_SYNC),
          Injection.of(Fault.FAILED_RENAME));

  private record Run(Recording recording, List<Mark> marks) {
    Mark at(Cut cut) {
      return marks.get(cut.mark());
    }

    String kindOf(Cut cut) {
      return at(cut).phase() + cut.call() + cut.loss();
    }

    boolean isInOpen(Fault.Site site) {
      return site.mark() >= 0 && marks.get(site.mark()).phase() == Phase.DURING_OPEN;
    }

    /** File names often contain a counter or a random number, which does not make a new kind. */
    String kindOf(Fault.Site site) {
      return (site.mark() == 0 ? "NEW" : marks.get(site.mark()).phase())
          + site.call()
          + site.file().replaceAll("[0-9a-f]", "");
    }
  }

  private Subject subject;
  private final Sampler sampler;
  private final Set<String> mappedFiles = new TreeSet<>();
  private final List<String> refusedZeros = new ArrayList<>();
  private final Set<List<Long>> moments = new HashSet<>();
  private final Set<List<Integer>> contents = new HashSet<>();
  private int histories;
  private int images;
  private int lossy;
  private int faults;

  /** After a failure, only this kind of cut or fault is tried, which makes shrinking fast. */
  private @Nullable String failedKind;

  DiskTrials(Subject subject, long seed) {
    this.subject = subject;
    sampler = new Sampler(seed);
  }

  Explorer.Summary summary() {
    return new Explorer.Summary(
        histories,
        faults,
        images,
        moments.size(),
        contents.size(),
        lossy,
        List.copyOf(mappedFiles),
        List.copyOf(refusedZeros));
  }

  /** Runs a history, and recovers from up to {@code count} power cuts during it. */
  void cutPower(List<Step> steps, int count) {
    Run run = rehearse(steps);
    List<Cut> all = worthTrying(run.recording().cuts(), run::kindOf);
    // An engine may skip a sync only after certain batches, so many cuts follow barriers.
    Map<Boolean, List<Cut>> followsBarrier =
        all.stream()
            .collect(
                Collectors.partitioningBy(cut ->
                    run.at(cut).phase() == Phase.AFTER_BARRIER
                        && cut.loss() == Cut.Loss.EVERYTHING));
    List<Cut> cuts =
        new ArrayList<>(
            sampler.pick(followsBarrier.getOrDefault(true, List.of()), count / 2, run::kindOf));
    cuts.addAll(
        sampler.pick(
            followsBarrier.getOrDefault(false, List.of()), count - cuts.size(), run::kindOf));
    List<Cut> twice =
        sampler.pick(
            cuts.stream().filter(cut -> !cut.call().isEmpty()).toList(),
            count / Explorer.CUTS_PER_HISTORY,
            cut -> "twice " + run.kindOf(cut));
    for (Cut cut : cuts) {
      attempt(
          run.kindOf(cut),
          () -> {
            Contents found = recover(run, cut, twice.contains(cut));
            images++;
            moments.add(List.of((long) histories, cut.moment()));
            contents.add(List.of(histories, System.identityHashCode(found)));
            lossy += found.equals(run.at(cut).recoverable().getLast()) ? 0 : 1;
          });
    }
  }

  /** Runs a history up to {@code count} times, with the fault at a different call each time. */
  void inject(Fault fault, List<Step> steps, int count) {
    inject(Injection.of(fault), steps, count);
  }

  /** Fails the calls that no fault covers. Streams of the JDK report these errors unchecked. */
  void failOtherCalls(List<Step> steps, int count) {
    inject(OTHER_CALLS, steps, count);
  }

  /** Fails each distinct call of each open in a history, but at most {@code count} calls. */
  Explorer.Coverage failOpens(List<Step> steps, int count) {
    Run rehearsal = rehearse(steps);
    Map<Fault.Site, Injection> calls = new LinkedHashMap<>();
    for (Injection fault : IO_ERRORS) {
      withoutRepetitions(fault.sites().apply(rehearsal.recording())).stream()
          .filter(rehearsal::isInOpen)
          .forEach(site -> calls.put(site, fault));
    }
    List<Fault.Site> sites = worthTrying(List.copyOf(calls.keySet()), rehearsal::kindOf);
    int failed = 0;
    for (Fault.Site site : sampler.pick(sites, count, rehearsal::kindOf)) {
      Injection fault = Objects.requireNonNull(calls.get(site));
      failed += tryFault(site, fault, steps, rehearsal) ? 1 : 0;
    }
    return new Explorer.Coverage(failed, sites.size());
  }

  /** Of a loop that reads or writes one file, keeps the first two calls and the last two. */
  private static List<Fault.Site> withoutRepetitions(List<Fault.Site> sites) {
    Map<List<?>, List<Fault.Site>> alike = new LinkedHashMap<>();
    for (Fault.Site site : sites) {
      boolean mayRepeat = site.call().matches(".*(read|write|seek).*");
      List<?> kind = mayRepeat ? List.of(site.mark(), site.call(), site.file()) : List.of(site);
      alike.computeIfAbsent(kind, _ -> new ArrayList<>()).add(site);
    }
    alike.values().stream()
        .filter(loop -> loop.size() > 4)
        .forEach(loop -> loop.subList(2, loop.size() - 2).clear());
    return alike.values().stream().flatMap(List::stream).toList();
  }

  private record Injection(
      String name, Fault effect, Fault reportedLike, Function<Recording, List<Fault.Site>> sites) {
    static Injection of(Fault fault) {
      return new Injection(fault.name(), fault, fault, all -> all.sites(fault));
    }
  }

  private void inject(Injection fault, List<Step> steps, int count) {
    Run rehearsal = rehearse(steps);
    List<Fault.Site> sites =
        worthTrying(fault.sites().apply(rehearsal.recording()), rehearsal::kindOf);
    for (Fault.Site site : sampler.pick(sites, count, rehearsal::kindOf)) {
      var _ = tryFault(site, fault, steps, rehearsal);
    }
  }

  /** Returns whether the fault has hit a call, which it may not if the engine's calls vary. */
  private boolean tryFault(Fault.Site site, Injection fault, List<Step> steps, Run rehearsal) {
    int before = faults;
    try {
      attempt(
          rehearsal.kindOf(site),
          () -> {
            Run run = injectAt(site, fault, steps, rehearsal);
            run.recording()
                .findFault()
                .ifPresent(hit -> {
                  faults++;
                  cutsAfter(hit, run).forEach(cut -> recover(run, cut, false));
                });
          });
      return faults > before;
    } catch (BrokenRule e) {
      throw new BrokenRule(
          e.rule(),
          "%s hits %s of './%s' %s\n%s"
              .formatted(
                  fault.name(),
                  site.call(),
                  site.file(),
                  rehearsal.marks().get(site.mark()),
                  e.getMessage()),
          e.getCause());
    }
  }

  private Run injectAt(Fault.Site site, Injection fault, List<Step> steps, Run rehearsal) {
    return subject.inNewDirectory(directory -> {
      Run faulty;
      try (Trace trace = Trace.start(directory, rehearsal.recording(), fault.effect(), site)) {
        try {
          List<Mark> marks =
              new Execution(
                      subject, directory, List.of(Contents.EMPTY), trace, fault.reportedLike())
                  .run(steps);
          faulty = new Run(trace.finish(), marks);
        } catch (BrokenRule e) {
          Recording failed = trace.finish();
          if (failed.findFault().filter(hit -> hit.call().equals("unlock")).isEmpty()) {
            throw e;
          }
          // The JDK cannot close a channel whose lock it has failed to release.
          return new Run(failed, List.of());
        }
      }
      try {
        new Execution(subject, directory, faulty.marks().getLast().recoverable(), null, null)
            .run(AFTER_RECOVERY);
      } catch (BrokenRule e) {
        throw new BrokenRule(
            e.rule().equals(Subject.ANY_RULE) ? "S4" : e.rule(),
            "when the disk works again, the recovery fails " + e.getMessage(),
            e.getCause());
      }
      return faulty;
    });
  }

  /**
   * The cuts that expose a swallowed error. They end at the next open, because a new engine cannot
   * know that data in the page cache has failed to reach the disk.
   */
  private static List<Cut> cutsAfter(Fault.Site hit, Run run) {
    return run.recording().cuts().stream()
        .filter(cut -> cut.call().isEmpty() && cut.mark() > hit.mark())
        .takeWhile(cut -> run.at(cut).phase() != Phase.DURING_OPEN)
        .filter(cut -> cut.mark() == hit.mark() + 1 || run.at(cut).phase() == Phase.AFTER_BARRIER)
        .limit(CUTS_AFTER_A_FAULT)
        .toList();
  }

  private <T> List<T> worthTrying(List<T> all, Function<T, String> kindOf) {
    return all.stream()
        .filter(each -> failedKind == null || failedKind.equals(kindOf.apply(each)))
        .toList();
  }

  private void attempt(String kind, Runnable trial) {
    try {
      trial.run();
    } catch (BrokenRule e) {
      failedKind = kind;
      throw e;
    }
  }

  private Run rehearse(List<Step> steps) {
    if (histories++ == 0) {
      // Native libraries are unpacked at the first open, which would flood the trace.
      try {
        subject.inNewDirectory(directory ->
            new Execution(subject, directory, List.of(Contents.EMPTY), null, null).run(List.of()));
      } catch (BrokenRule e) {
        if (!e.rule().equals("S11")) {
          throw e;
        }
        // S11 has its own test for a leak in every history, which must not hide a loss of data.
        subject = new Subject(subject.backend(), subject.scratch(), subject.natives(), true);
      }
    }
    Subject.Work<Run> recorded = directory -> record(directory, List.of(Contents.EMPTY), steps);
    Run run = subject.inNewDirectory(recorded);
    // A trace learns that it must watch mapped files only when one has been synced.
    return run.recording().cuts().isEmpty() ? subject.inNewDirectory(recorded) : run;
  }

  private Run record(Path directory, List<Contents> recoverable, List<Step> steps)
      throws IOException {
    try (Trace trace = Trace.start(directory)) {
      List<Mark> marks = new Execution(subject, directory, recoverable, trace, null).run(steps);
      Recording recording = trace.finish();
      mappedFiles.addAll(recording.mappedFiles());
      return new Run(recording, marks);
    }
  }

  /** Returns the recovered state. With {@code twice}, the power is also cut during the recovery. */
  private Contents recover(Run run, Cut cut, boolean twice) {
    try {
      return openImage(run, cut, false, twice);
    } catch (BrokenRule e) {
      if (cut.loss() != Cut.Loss.SOMETHING || !(e.getCause() instanceof StorageException.Damaged)) {
        throw e;
      }
      Contents found = openImage(run, cut, true, twice);
      refusedZeros.add(String.valueOf(e.getMessage()));
      return found;
    }
  }

  private Contents openImage(Run run, Cut cut, boolean endsAtGap, boolean twice) {
    List<Contents> recoverable = run.at(cut).recoverable();
    Contents found =
        onImage(
            run,
            cut,
            endsAtGap,
            "the recovery fails",
            image -> twice ? recoverWithCuts(image, recoverable) : recoverOnce(image, recoverable));
    List<Contents> lost = recoverable.subList(recoverable.indexOf(found) + 1, recoverable.size());
    if (cut.loss() == Cut.Loss.SOMETHING && lost.size() > 1) {
      findReplacement(run, found, lost.getFirst())
          .ifPresent(commit ->
              onImage(
                  run,
                  cut,
                  endsAtGap,
                  "after the recovery, a commit takes the place of the first lost one",
                  image ->
                      new Execution(subject, image, recoverable, null, null)
                          .run(List.of(commit, Steps.barrier()))));
    }
    return found;
  }

  /**
   * Returns a commit of the same size as the one that led to {@code lost}, but with other values.
   * If a recovery leaves later records in a log, this commit closes the gap before them.
   */
  private static Optional<Step.Commit> findReplacement(Run run, Contents found, Contents lost) {
    return run.marks().stream()
        .filter(mark -> mark.phase() == Phase.DURING_COMMIT && mark.contents().equals(lost))
        .map(mark -> mark.edits().stream().map(DiskTrials::withOtherValue).toList())
        .filter(edits -> found.after(Batch.expand(edits)).findDifference(lost).isPresent())
        .map(Step.Commit::new)
        .findFirst();
  }

  private static Edit withOtherValue(Edit edit) {
    return edit instanceof Edit.Put(var table, var key, int count, var value)
        ? new Edit.Put(table, key, count, Steps.noise(value.length(), value.seed() + 1))
        : edit;
  }

  private Contents recoverOnce(Path image, List<Contents> recoverable) {
    return opened(new Execution(subject, image, recoverable, null, null).run(AFTER_RECOVERY));
  }

  private Contents recoverWithCuts(Path image, List<Contents> recoverable) throws IOException {
    Run recovery = record(image, recoverable, AFTER_RECOVERY);
    sampler
        .pick(recovery.recording().cuts(), SECOND_CUTS, cut -> "second " + recovery.kindOf(cut))
        .forEach(second -> recover(recovery, second, false));
    return opened(recovery.marks());
  }

  private <T> T onImage(Run run, Cut cut, boolean endsAtGap, String failure, Subject.Work<T> work) {
    return subject.inNewDirectory(image -> {
      // Unlike the moment, this position does not depend on the JVM's other threads.
      run.recording().writeImage(cut, run.recording().cuts().indexOf(cut), endsAtGap, image);
      String files = describe(image);
      try {
        return work.in(image);
      } catch (BrokenRule e) {
        throw new BrokenRule(
            "S4",
            "the power is cut %s%s, and %s unsynced is lost\nthe disk holds the files %s\n%s: %s"
                .formatted(
                    cut.call().isEmpty() ? "" : "at " + cut.call() + " ",
                    run.at(cut),
                    cut.loss() == Cut.Loss.CONTENT
                        ? "file content that is"
                        : cut.loss().name().toLowerCase(Locale.ROOT),
                    files,
                    failure,
                    e.getMessage()),
            e.getCause());
      }
    });
  }

  private static Contents opened(List<Mark> marks) {
    return marks.get(1).contents();
  }

  private static String describe(Path image) throws IOException {
    try (Stream<Path> files = Files.walk(image)) {
      return files
          .filter(Files::isRegularFile)
          .sorted()
          .map(file -> image.relativize(file) + " (" + file.toFile().length() + " bytes)")
          .toList()
          .toString();
    }
  }
}
