// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.SegmentWriter;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Merges old deltas into fewer objects. A merged delta holds all items of its sources, so every
 * revision and time stays restorable.
 *
 * <p>Each level divides time into windows. Consecutive deltas are merged if they end in the same
 * window, at the highest level whose window has passed. A merged delta is an ordinary delta of one
 * object, so its upload is atomic, and readers need to know nothing of levels.
 *
 * <p>A sweep decides from a listing alone. It deletes a delta only after reading a listed delta
 * that names it as a source. That delta is in turn deleted only for a later one. So neither a crash
 * nor a deposed leader that still sweeps can remove the last copy of a change.
 */
@OnLane("archive-base")
final class Merger {
  /** The windows of the levels, from the highest, as multiples of the lowest. */
  private static final List<Integer> LEVELS = List.of(120, 10, 1);

  /** A delta, and the listed deltas that it covers, newest first. */
  private record Group(Segment delta, List<Segment> covered) {}

  /** The owner of the lane, which uploads the bases. */
  interface Bases {
    /** Whether an upload is using the lane's memory. */
    boolean isUploading();

    /** Reports an unreadable delta. */
    void cannotRead(Segment delta);
  }

  private final ArchiveSources sources;
  private final ArchiveOptions options;
  private final Timeline timeline;
  private final Worker worker;
  private final Rng rng;
  private final Bases bases;
  private final Deque<Worker.Step> jobs = new ArrayDeque<>();

  // Written by the archive lane. An outdated value only delays a merge.
  private volatile @Nullable Segment head;

  /** The head at the start of the last sweep, or null if that sweep has left work for the next. */
  private @Nullable Segment swept;

  /** Deltas that end before this index need no further work in this term. */
  private long settledIndex;

  /**
   * Deltas up to this index are not merged again in this term, because one of them is unreadable.
   */
  private long unreadableIndex;

  Merger(
      ArchiveSources sources,
      ArchiveOptions options,
      Timeline timeline,
      Worker worker,
      Rng rng,
      Bases bases) {
    this.sources = sources;
    this.options = options;
    this.timeline = timeline;
    this.worker = worker;
    this.rng = rng;
    this.bases = bases;
  }

  /** Schedules the next step after a pause, unless merging is turned off. */
  void resumeLater() {
    if (options.policy().mergeMillis() > 0) {
      worker.after(TimeUnit.MILLISECONDS.toNanos(options.policy().mergeMillis()), this::step);
    }
  }

  /** Reports the newest delta, which is never merged. */
  @OnLane("any")
  void deltasReached(Segment newest) {
    head = newest;
  }

  @OnLane("any")
  void end() {
    worker.end();
  }

  private void step() {
    Segment newest = head;
    if (newest == null || bases.isUploading() || (jobs.isEmpty() && newest.equals(swept))) {
      resumeLater();
      return;
    }
    try {
      if (jobs.isEmpty()) {
        swept = newest;
        plan(settledIndex, newest);
      } else {
        jobs.removeFirst().run();
      }
    } catch (IOException e) {
      // A failed upload may have been stored, so the next sweep begins with a new listing.
      jobs.clear();
      swept = null;
      worker.failed(e, this::resumeLater);
      return;
    }
    if (jobs.isEmpty()) {
      worker.succeeded();
      resumeLater();
    } else {
      worker.after(0, this::step);
    }
  }

  /** Queues the work for a page of deltas from {@code index}, followed by the next page. */
  private void plan(long index, Segment newest) throws IOException {
    int count = 4 * Segment.MERGED_MAX;
    List<Segment> page = timeline.listDeltas(index, count);
    // A delta on the next page may cover the last deltas of this one.
    long endIndex =
        Math.min(
            newest.to().index(),
            page.size() < count ? Long.MAX_VALUE : page.get(count / 2).to().index());
    List<Group> groups =
        group(page).stream()
            .takeWhile(group ->
                group.delta().from().index() < endIndex
                    && group.delta().to().index() < newest.to().index())
            .toList();
    groups.stream()
        .filter(group -> !group.covered().isEmpty())
        .forEach(group -> jobs.add(() -> deleteSources(group)));
    long settled = index;
    boolean settles = index == settledIndex;
    for (List<Segment> run : runs(groups, newest)) {
      if (run.size() > 1) {
        jobs.add(() -> merge(run));
      }
      settles &=
          run.size() == 1
              && windowOf(run.getFirst(), newest)
                  == LEVELS.getFirst() * options.policy().mergeMillis();
      settled = settles ? run.getFirst().to().index() + 1 : settled;
    }
    long reached = settled;
    if (index == settledIndex) {
      jobs.add(() -> settledIndex = reached);
    }
    if (page.size() >= count && !groups.isEmpty()) {
      long next = groups.getLast().delta().to().index() + 1;
      jobs.add(() -> plan(next, newest));
    }
  }

  private static List<Group> group(List<Segment> page) {
    List<Group> groups = new ArrayList<>();
    for (Segment delta : page) {
      if (!groups.isEmpty() && groups.getLast().delta().covers(delta)) {
        groups.getLast().covered().addFirst(delta);
        continue;
      }
      List<Segment> covered = new ArrayList<>();
      while (!groups.isEmpty() && delta.covers(groups.getLast().delta())) {
        Group earlier = groups.removeLast();
        covered.add(earlier.delta());
        covered.addAll(earlier.covered());
      }
      groups.add(new Group(delta, covered));
    }
    return groups;
  }

  /** Divides the deltas into runs that each become one object. */
  private List<List<Segment>> runs(List<Group> groups, Segment newest) {
    List<List<Segment>> runs = new ArrayList<>();
    long bytes = 0;
    for (Group group : groups) {
      Segment delta = group.delta();
      if (runs.isEmpty()
          || runs.getLast().size() == Scale.count(Segment.MERGED_MAX)
          || bytes + delta.bytes() > options.objectBytes() / 8 * 7L
          || !belongTogether(runs.getLast().getLast(), delta, newest)) {
        runs.add(new ArrayList<>());
        bytes = 0;
      }
      runs.getLast().add(delta);
      bytes += delta.bytes();
    }
    return runs;
  }

  private boolean belongTogether(Segment first, Segment second, Segment newest) {
    long window = windowOf(first, newest);
    return isMergeable(first)
        && isMergeable(second)
        && first.to().equals(second.from())
        && window > 0
        && first.millis() / window == second.millis() / window;
  }

  /**
   * Large deltas are left alone, so that a cluster under full load uploads its writes only once.
   */
  private boolean isMergeable(Segment delta) {
    return delta.kind() == Segment.Kind.CHANGES
        && delta.parts() == 0
        && delta.bytes() < options.objectBytes() / 8 * 3L
        && delta.to().index() > unreadableIndex;
  }

  /** The length of the longest window that contains {@code delta} and has passed, or 0. */
  private long windowOf(Segment delta, Segment newest) {
    for (int level : LEVELS) {
      long window = level * options.policy().mergeMillis();
      if (delta.millis() / window != newest.millis() / window) {
        return window;
      }
    }
    return 0;
  }

  private void merge(List<Segment> run) throws IOException {
    swept = null;
    SegmentWriter out = new SegmentWriter(timeline, options.objectBytes(), rng);
    out.begin(sources.wallMillis());
    for (Segment delta : run) {
      boolean first = delta.equals(run.getFirst());
      try {
        // With a key, this refuses unencrypted deltas. Merging must not make them look authentic.
        timeline.readItems(
            delta,
            0,
            item -> {
              if (item instanceof Item.Previous) {
                if (first) {
                  out.add(item);
                }
                out.add(new Item.Replaces(delta.id().random()));
              } else if (!(item instanceof Item.Replaces)) {
                out.add(item);
              }
            });
      } catch (DamagedObjectException e) {
        skip(delta, run.getLast(), e);
        return;
      }
    }
    timeline.requireListed(
        out.finish(
            Segment.Kind.CHANGES,
            run.getFirst().from(),
            run.getLast().to(),
            run.getLast().millis()));
  }

  /**
   * Deletes the newest source first, so that a concurrent listing shows no gap before the merged
   * delta.
   */
  private void deleteSources(Group group) throws IOException {
    Set<Long> replaced = new TreeSet<>();
    try {
      timeline.readItems(
          group.delta(),
          0,
          item -> {
            if (item instanceof Item.Replaces(long random)) {
              replaced.add(random);
            }
          });
    } catch (DamagedObjectException e) {
      skip(group.delta(), group.delta(), e);
      return;
    }
    try {
      for (Segment delta : group.covered()) {
        if (replaced.contains(delta.id().random())) {
          timeline.delete(delta.name());
        }
      }
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + "; if the object store forbids deletions, set --archive-merge=false", e);
    }
  }

  /**
   * Gives up the deltas through {@code last}, unless {@code delta} has just expired or been merged.
   */
  private void skip(Segment delta, Segment last, DamagedObjectException failure)
      throws IOException {
    if (delta.to().index() > unreadableIndex && timeline.isListed(delta)) {
      unreadableIndex = last.to().index();
      sources
          .log()
          .warn(
              "cannot merge some deltas of the archive; run 'cairnutl archive verify --all'",
              field("error", String.valueOf(failure.getMessage())));
      bases.cannotRead(delta);
    }
  }
}
