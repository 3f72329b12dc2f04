// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a past state of the store in an archive timeline, and reads that state.
 *
 * <p>If an object is damaged, the reader uses an older base or an overlapping delta instead, where
 * possible. Otherwise the reader's error names the damaged object and the last revision that could
 * be read. The reader either returns exactly the requested state or fails. It lists only the deltas
 * that it needs, and tolerates that the leader merges them meanwhile.
 *
 * <p><b>Blocking.</b> Methods block on the object store. <b>Failure.</b> {@link ArchiveException}
 * if the archive lacks the state; other {@link IOException}s if the store cannot be reached.
 */
@OnLane("caller")
public final class ArchiveReader {
  private static final int PROBLEMS_SHOWN = 3;

  /**
   * A listing that runs concurrently with a merge can lack deltas, so a failed search is repeated.
   */
  private static final int SEARCHES = 2;

  /** The approximate heap overhead for each key in a result, in addition to the key's record. */
  private static final long ENTRY_BYTES = 224;

  /** Receives the progress of each pass over the archive. */
  @FunctionalInterface
  public interface Progress {
    /**
     * Reports that the current pass has read {@code bytes} out of approximately {@code totalBytes}.
     */
    void at(long bytes, long totalBytes);
  }

  /** Computes a result by replaying a base and its deltas one or more times. */
  @FunctionalInterface
  private interface Reading<T> {
    T read(Supplier<Replay> passes) throws IOException;
  }

  private record Plan(Segment base, Chain chain) {
    List<Segment> segments() {
      return Stream.concat(Stream.of(base), chain.deltas().stream()).toList();
    }
  }

  private final Timeline timeline;
  private final Executor downloads;
  private final Progress progress;
  private final Damage damage;

  private @Nullable Segment newest;

  /**
   * Creates a reader, without contacting the object store.
   *
   * @param downloads the executor for downloads; the reader submits several at a time
   */
  public ArchiveReader(Timeline timeline, Executor downloads, Progress progress) {
    this.timeline = timeline;
    this.downloads = downloads;
    this.progress = progress;
    this.damage = new Damage(timeline);
  }

  /** Lists all of the timeline's objects, and returns a summary. */
  public Catalog catalog() throws IOException {
    return Catalog.list(timeline);
  }

  /** Returns a one-sentence description of each damaged object that has been found so far. */
  public List<String> damage() {
    return damage.problems();
  }

  /** Returns the newest point in the archive. The result stays the same while the archive grows. */
  public Point newest() throws IOException {
    return newestSegment().to();
  }

  /** Returns the last sighting of the cluster, if that shows writes after {@link #newest}. */
  public Optional<Timeline.Sighting> findUnarchived() throws IOException {
    Optional<Timeline.Sighting> seen = timeline.findSighting();
    long archived = newest().revision();
    return seen.filter(each -> each.revision() > archived);
  }

  /** Returns the highest revision of any timeline in the archive. */
  public long highestRevision() throws IOException {
    long highest = newest().revision();
    for (String name : Timeline.listNames(timeline.store())) {
      if (!name.equals(timeline.name())) {
        Optional<Segment> last = new Timeline(timeline.store(), name, timeline.keys()).findNewest();
        highest = Math.max(highest, last.map(segment -> segment.to().revision()).orElse(0L));
      }
    }
    return highest;
  }

  /** Returns the time of {@link #newest}. */
  public long newestMillis() throws IOException {
    return newestSegment().millis();
  }

  /** Returns the last point in the archive at which the store's revision was {@code revision}. */
  public Point atRevision(long revision) throws IOException {
    if (revision > newest().revision()) {
      throw new ArchiveException(
          "the archive ends at revision " + newest().revision() + ", before revision " + revision);
    }
    return new Point(Long.MAX_VALUE, revision);
  }

  /**
   * Returns the point at which the cluster was at the time {@code millis}. If the archive ends
   * before that time, returns its newest point.
   *
   * @param nowMillis the caller's clock; later times in the archive are not trusted
   * @throws ArchiveException if the state at that time is unknown or ambiguous
   */
  public Point atTime(long millis, long nowMillis) throws IOException {
    for (int search = 1; ; search++) {
      TimeSearch times = new TimeSearch(timeline, millis, nowMillis);
      try {
        return times.find();
      } catch (ArchiveException e) {
        if (search == SEARCHES) {
          throw e;
        }
      } catch (DamagedObjectException e) {
        if (search == SEARCHES) {
          damage.add(e, List.of(times.examined()));
          throw failure(times.examined().from());
        }
      }
    }
  }

  /**
   * Verifies all archive objects that are needed to restore {@code target}, and returns the state
   * at that point.
   */
  public ArchivedState open(Point target) throws IOException {
    return read(target, ArchivedState::read);
  }

  /**
   * Reads the keys in {@code range} as of {@code target}, in key order.
   *
   * @throws ArchiveException if the archive lacks that state, or if the keys need more memory than
   *     {@code bytesMax}
   */
  public List<KeyValue> get(Point target, KeyRange range, boolean keysOnly, long bytesMax)
      throws IOException {
    return read(target, passes -> collect(passes.get(), range, keysOnly, bytesMax));
  }

  /**
   * Passes on the unbroken history around the revision {@code through}, whatever the cluster has
   * compacted, and returns its last revision. It begins at or before {@code from} if it can. A
   * damaged object is not bypassed, because the visitor has seen the records before it.
   */
  public long history(long from, long through, HistoryVisitor visitor) throws IOException {
    Point needed = atRevision(Math.min(through, newest().revision()));
    List<Segment> bases = timeline.listBases();
    int early = (int) bases.stream().filter(base -> base.to().revision() <= from).count();
    for (Segment base : bases.subList(Math.max(0, early - 1), bases.size())) {
      for (int search = 0; search < SEARCHES && base.to().isWithin(newest()); search++) {
        Chain chain = Chain.plan(timeline, base.to(), newest(), damage::isUsable);
        if (chain.end().revision() >= needed.revision()) {
          return replay(new Plan(base, chain)).passTo(visitor);
        }
      }
    }
    throw failure(needed);
  }

  /**
   * Verifies every object of the timeline, and returns a description of each damaged one ({@link
   * #damage}). The {@code catalog} provides the total for the progress.
   */
  public List<String> checkAllObjects(Catalog catalog) throws IOException {
    damage.checkAll(newest().index(), downloads, counter(catalog.bytes()));
    return damage();
  }

  private Segment newestSegment() throws IOException {
    if (newest == null) {
      newest =
          timeline
              .findNewest()
              .orElseThrow(() ->
                  new ArchiveException(
                      "timeline " + timeline.name() + " has no bases and no deltas"));
    }
    return newest;
  }

  /**
   * Selects the newest base before {@code target}, if there is one, and the deltas that lead from
   * it towards the target. An older base would not get further, because it needs the same later
   * deltas.
   */
  private @Nullable Plan plan(Point target) throws IOException {
    for (Segment base : timeline.listBases().reversed()) {
      if (base.to().isWithin(target) && damage.isUsable(base)) {
        return new Plan(base, Chain.plan(timeline, base.to(), target, damage::isUsable));
      }
    }
    return null;
  }

  private <T> T read(Point target, Reading<T> reading) throws IOException {
    for (int failed = 0; failed < SEARCHES; ) {
      Plan plan = plan(target);
      if (plan == null || !plan.chain().reachesTarget()) {
        failed++;
        continue;
      }
      try {
        return reading.read(() -> replay(plan));
      } catch (DamagedObjectException e) {
        damage.add(e, plan.segments());
      }
    }
    throw failure(target);
  }

  /** Explains why {@code target} cannot be reached, after reading as far as possible. */
  private ArchiveException failure(Point target) throws IOException {
    Optional<Point> last = findLastReadable(target);
    List<String> reasons = new ArrayList<>();
    if (damage().isEmpty() || last.isPresent()) {
      findBreak(last, target).ifPresent(reasons::add);
    }
    List<String> problems = damage();
    reasons.addAll(0, problems.stream().limit(PROBLEMS_SHOWN).toList());
    if (problems.size() > PROBLEMS_SHOWN) {
      reasons.add((problems.size() - PROBLEMS_SHOWN) + " more objects cannot be used");
    }
    reasons.add(
        last.map(point -> "the last revision that can be restored is " + point.revision())
            .orElse("no earlier revision can be restored"));
    return new ArchiveException(String.join("; ", reasons));
  }

  private Optional<Point> findLastReadable(Point target) throws IOException {
    for (Plan plan = plan(target); plan != null; plan = plan(target)) {
      try {
        Replay replay = replay(plan);
        boolean more = true;
        while (more) {
          more = replay.next();
        }
        return Optional.of(plan.chain().end());
      } catch (DamagedObjectException e) {
        damage.add(e, plan.segments());
      }
    }
    return Optional.empty();
  }

  /**
   * Explains why the sequence of deltas stops at {@code last}. The result is empty if the cause is
   * a damaged object.
   */
  private Optional<String> findBreak(Optional<Point> last, Point target) throws IOException {
    List<Segment> bases = timeline.listBases();
    if (last.isEmpty()) {
      return Optional.of(
          bases.isEmpty()
              ? "the archive has no complete base; its first upload has not finished, or the base"
                  + " was deleted"
              : "revision %d is older than the archive, which begins at revision %d"
                  .formatted(target.revision(), bases.getFirst().to().revision()));
    }
    Point end = last.get();
    List<Segment> laterBases =
        bases.stream().filter(base -> base.to().index() > end.index()).toList();
    Segment next =
        Stream.concat(timeline.listDeltas(end.index() + 1, 1).stream(), laterBases.stream())
            .findFirst()
            .orElse(null);
    if (next == null || end.equals(target) || !damage.isUsable(next)) {
      return Optional.empty();
    }
    boolean jumps = next.kind() == Segment.Kind.JUMP;
    if (next.kind() == Segment.Kind.CHANGES || (jumps && !next.continues(end))) {
      damage.checkGap(end.index(), next);
      return Optional.empty();
    }
    return Optional.of(
        jumps || !laterBases.isEmpty()
            ? "the archive has a gap after revision %d and continues at revision %d"
                .formatted(end.revision(), (jumps ? next : laterBases.getFirst()).to().revision())
            : "the archive has a gap after revision %d, and no complete base follows it"
                .formatted(end.revision()));
  }

  private Replay replay(Plan plan) {
    return new Replay(
        timeline,
        downloads,
        plan.base(),
        plan.chain(),
        damage::isUsable,
        counter(plan.base().bytes() + plan.chain().bytes()));
  }

  private LongConsumer counter(long totalBytes) {
    long[] done = {0};
    return bytes -> {
      done[0] += bytes;
      progress.at(done[0], totalBytes);
    };
  }

  private static List<KeyValue> collect(
      Replay replay, KeyRange range, boolean keysOnly, long bytesMax) throws IOException {
    NavigableMap<Bytes, Bytes> found = new TreeMap<>();
    long bytes = 0;
    while (replay.next()) {
      Bytes key = KeyValueFormat.key(replay.record());
      if (range.contains(key)) {
        Bytes former = found.remove(key);
        bytes -= former == null ? 0 : ENTRY_BYTES + former.length();
        if (!replay.at().tombstone()) {
          Bytes record =
              (keysOnly ? KeyValueFormat.withoutValue(replay.record()) : replay.record()).compact();
          found.put(KeyValueFormat.key(record), record);
          bytes += ENTRY_BYTES + record.length();
        }
        if (bytes > bytesMax) {
          throw new ArchiveException(
              "the keys and values exceed %d MiB; use a longer prefix, or restore the archive"
                  .formatted(bytesMax >> 20));
        }
      }
    }
    return found.values().stream().map(KeyValueFormat::decode).toList();
  }
}
