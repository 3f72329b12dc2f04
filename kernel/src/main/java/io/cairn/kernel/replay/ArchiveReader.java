// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.replay;

import io.cairn.kernel.archive.DamagedObjectException;
import io.cairn.kernel.archive.Item;
import io.cairn.kernel.archive.Point;
import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.Timeline;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a past state of the store in an archive timeline, and reads that state.
 *
 * <p>If an object is damaged, the reader uses an older base or an overlapping delta instead, where
 * possible. Otherwise the reader's error names the damaged object and the last revision that could
 * be read. The reader either returns exactly the requested state or fails.
 *
 * <p><b>Blocking.</b> Methods block on the object store. <b>Failure.</b> {@link ArchiveException}
 * if the archive lacks the state; other {@link IOException}s if the store cannot be reached.
 */
@OnLane("caller")
public final class ArchiveReader {
  private static final int PROBLEMS_SHOWN = 3;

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

  private final Timeline timeline;
  private final Executor downloads;
  private final Progress progress;
  private final Catalog listed;

  /** Maps the name of each damaged object found so far to a description of the damage. */
  private final SequencedMap<String, String> damage = new LinkedHashMap<>();

  private Catalog usable;

  /**
   * Creates a reader and lists the objects of {@code timeline}.
   *
   * @param downloads the executor for downloads; the reader submits several at a time
   */
  public ArchiveReader(Timeline timeline, Executor downloads, Progress progress)
      throws IOException {
    this.timeline = timeline;
    this.downloads = downloads;
    this.progress = progress;
    this.listed = Catalog.list(timeline);
    this.usable = listed;
  }

  /** Returns the catalog of the timeline's objects. */
  public Catalog catalog() {
    return listed;
  }

  /** Returns a one-sentence description of each damaged object that has been found so far. */
  public List<String> damage() {
    return List.copyOf(damage.values());
  }

  /** Returns the newest point in the archive. */
  public Point newest() throws ArchiveException {
    if (listed.segments().isEmpty()) {
      throw new ArchiveException("timeline " + timeline.name() + " has no bases and no deltas");
    }
    return listed.segments().getLast().to();
  }

  /** Returns the last point in the archive at which the store's revision was {@code revision}. */
  public Point atRevision(long revision) throws ArchiveException {
    if (revision > newest().revision()) {
      throw new ArchiveException(
          "the archive ends at revision " + newest().revision() + ", before revision " + revision);
    }
    return new Point(Long.MAX_VALUE, revision);
  }

  /**
   * Returns the last point in the archive before the time {@code millis}. If the archive ends
   * before that time, returns its newest point.
   */
  public Point atTime(long millis) throws IOException {
    // Deltas have more precise timestamps than bases, so consider a base only if it is newer than
    // the last delta.
    long deltasEnd =
        listed.segments().stream()
            .filter(segment -> segment.kind() != Segment.Kind.BASE)
            .mapToLong(delta -> delta.to().index())
            .max()
            .orElse(-1);
    Segment before = null;
    for (Segment segment : listed.segments()) {
      if (segment.kind() == Segment.Kind.BASE && segment.to().index() <= deltasEnd) {
        continue;
      }
      if (segment.millis() > millis) {
        return within(segment, before, millis);
      }
      before = segment;
    }
    return newest();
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
   * Verifies every object of the timeline, and returns a description of each damaged one ({@link
   * #damage}).
   */
  public List<String> checkAllObjects() throws IOException {
    LongConsumer counter = counter(listed.segments().stream().mapToLong(Segment::bytes).sum());
    for (Segment segment : listed.segments()) {
      for (int number = 0; number <= segment.parts(); number++) {
        try {
          counter.accept(timeline.read(segment.objectName(number)).length());
        } catch (DamagedObjectException e) {
          exclude(e);
        }
      }
    }
    Point end = null;
    for (Segment segment : listed.segments()) {
      if (end != null
          && segment.kind() != Segment.Kind.BASE
          && segment.from().index() > end.index()) {
        findMissingBefore(segment);
      }
      end = segment.kind() != Segment.Kind.BASE ? segment.to() : end;
    }
    return damage();
  }

  private Point within(Segment delta, @Nullable Segment before, long millis) throws IOException {
    if (delta.kind() != Segment.Kind.CHANGES) {
      if (before != null && before.to().revision() == delta.to().revision()) {
        return before.to();
      }
      throw notArchived(millis, before, delta);
    }
    Point point = null;
    ItemStream items =
        new ItemStream(
            timeline, downloads, ItemStream.objects(delta, 0, delta.parts() + 1), _ -> {});
    try {
      for (Item item = items.next(); item != null; item = items.next()) {
        if (item instanceof Item.Reached reached && reached.millis() <= millis) {
          point = reached.point();
        }
      }
    } catch (DamagedObjectException e) {
      exclude(e);
      throw failure(delta.from());
    } catch (IllegalArgumentException e) {
      exclude(ItemStream.malformed(timeline, delta.name(), e));
      throw failure(delta.from());
    }
    if (point != null) {
      return point;
    }
    if (before != null && before.to().index() >= delta.from().index()) {
      return before.to();
    }
    // The start time of this delta is unknown, because the preceding delta has expired or is
    // missing. If a base ends where this delta begins, use the base's timestamp as the start time.
    boolean reachedEarlier =
        listed.segments().stream()
            .anyMatch(other -> other.to().equals(delta.from()) && other.millis() <= millis);
    if (!reachedEarlier) {
      throw notArchived(millis, before, delta);
    }
    return delta.from();
  }

  private static ArchiveException notArchived(
      long millis, @Nullable Segment before, Segment after) {
    return new ArchiveException(
        "the archive does not cover the time %s: %s revision %d at %s"
            .formatted(
                Instant.ofEpochMilli(millis),
                before == null
                    ? "it begins with"
                    : "it has a gap between revision %d at %s and"
                        .formatted(before.to().revision(), Instant.ofEpochMilli(before.millis())),
                after.to().revision(),
                Instant.ofEpochMilli(after.millis())));
  }

  private <T> T read(Point target, Reading<T> reading) throws IOException {
    while (true) {
      Chain chain = usable.plan(target).filter(Chain::reachesTarget).orElse(null);
      if (chain == null) {
        throw failure(target);
      }
      try {
        return reading.read(() -> replay(chain));
      } catch (DamagedObjectException e) {
        exclude(e);
      }
    }
  }

  /** Explains why {@code target} cannot be reached, after reading as far as possible. */
  private ArchiveException failure(Point target) throws IOException {
    Optional<Point> last = findLastReadable(target);
    List<String> reasons = new ArrayList<>();
    if (damage.isEmpty() || last.isPresent()) {
      findBreak(last, target).ifPresent(reasons::add);
    }
    reasons.addAll(0, damage.values().stream().limit(PROBLEMS_SHOWN).toList());
    if (damage.size() > PROBLEMS_SHOWN) {
      reasons.add((damage.size() - PROBLEMS_SHOWN) + " more objects cannot be used");
    }
    reasons.add(
        last.map(point -> "the last revision that can be restored is " + point.revision())
            .orElse("no earlier revision can be restored"));
    return new ArchiveException(String.join("; ", reasons));
  }

  private Optional<Point> findLastReadable(Point target) throws IOException {
    while (true) {
      Chain chain = usable.plan(target).orElse(null);
      if (chain == null) {
        return Optional.empty();
      }
      try {
        Replay replay = replay(chain);
        boolean more = true;
        while (more) {
          more = replay.next();
        }
        return Optional.of(chain.end());
      } catch (DamagedObjectException e) {
        exclude(e);
      }
    }
  }

  /**
   * Explains why the sequence of deltas stops at {@code last}. The result is empty if the cause is
   * a damaged object.
   */
  private Optional<String> findBreak(Optional<Point> last, Point target) throws IOException {
    if (last.isEmpty()) {
      List<Catalog.Range> ranges = listed.ranges();
      return Optional.of(
          ranges.isEmpty()
              ? "the archive has no complete base; its first upload has not finished, or the base"
                  + " was deleted"
              : "revision %d is older than the archive, which begins at revision %d"
                  .formatted(target.revision(), ranges.getFirst().firstRevision()));
    }
    Point end = last.get();
    Segment next =
        listed.segments().stream()
            .filter(segment -> segment.to().index() > end.index())
            .findFirst()
            .orElse(null);
    if (next == null || !usable.segments().contains(next)) {
      return Optional.empty();
    }
    if (next.kind() == Segment.Kind.CHANGES
        || (next.kind() == Segment.Kind.JUMP && !next.continues(end))) {
      findMissingBefore(next);
      return Optional.empty();
    }
    return Optional.of(
        listed.ranges().stream()
            .filter(range -> range.firstRevision() > end.revision())
            .findFirst()
            .map(range ->
                "the archive has a gap after revision %d and continues at revision %d"
                    .formatted(end.revision(), range.firstRevision()))
            .orElse(
                "the archive has a gap after revision %d, and no complete base follows it"
                    .formatted(end.revision())));
  }

  /**
   * Checks that the segment before {@code delta} is in the archive's listing. A missing segment is
   * recorded as damage.
   */
  private void findMissingBefore(Segment delta) throws IOException {
    try {
      if (ItemStream.first(timeline, delta.objectName(0)) instanceof Item.Previous(String name)
          && listed.segments().stream().noneMatch(segment -> segment.name().equals(name))) {
        var missing = new DamagedObjectException(timeline.path(name), "is missing");
        damage.put(missing.object(), String.valueOf(missing.getMessage()));
      }
    } catch (DamagedObjectException e) {
      exclude(e);
    }
  }

  private void exclude(DamagedObjectException damaged) {
    damage.put(damaged.object(), String.valueOf(damaged.getMessage()));
    String name = damaged.object().substring(timeline.path("").length());
    usable =
        usable.without(
            segment -> name.startsWith(segment.id().directory()) || name.equals(segment.name()));
  }

  private Replay replay(Chain chain) {
    return new Replay(timeline, downloads, chain, counter(chain.bytes()));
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
