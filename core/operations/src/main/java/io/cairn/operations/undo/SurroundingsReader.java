// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.kernel.inspection.Bursts;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the {@link Surroundings} of a selection in a history. */
@OnLane("caller")
public final class SurroundingsReader implements HistoryVisitor {
  // A row is near the selection if it reaches within both distances.
  public static final long NEAR_REVISIONS = 10_000;
  private static final long NEAR_MILLIS = 60_000;

  private static final int SELECTED_ROWS = 6;
  private static final int NEAR_ROWS = 3;

  private final Selection keys;
  private final Span span;
  private final boolean withPuts;
  private final HistoryTimes times;
  private final Bursts all;
  private final Bursts selected;

  /** The keys whose last change is a deletion before the selection. */
  private final SavedKeys deletedEarlier;

  private long oldest;

  public SurroundingsReader(
      Selection keys, Span span, boolean withPuts, HistoryTimes times, Scratch scratch) {
    this.keys = keys;
    this.span = span;
    this.withPuts = withPuts;
    this.times = times;
    this.all = new Bursts(times::ageMillis);
    this.selected = new Bursts(times::ageMillis);
    this.deletedEarlier = scratch.newKeys();
    all.divideAt(span.first());
    all.divideAt(span.last() + 1);
  }

  /** Also counts the keys that the rows before the selection have deleted. */
  public Surroundings read(History history, Tallies tallies) throws ToolException {
    long from = Math.max(1, span.first() - NEAR_REVISIONS - 1);
    var _ = history.replayChanges(from, span.last(), this);
    List<Burst> rows = all.list(Changes.BURSTS_MAX);
    List<Burst> before =
        shortened(
            rows.stream()
                .filter(row ->
                    row.lastRevision() < span.first() && isNear(row.lastRevision(), span.first()))
                .toList());
    List<Burst> after =
        shortened(
            rows.reversed().stream()
                .filter(row ->
                    row.firstRevision() > span.last() && isNear(span.last(), row.firstRevision()))
                .toList());
    long shownFrom = before.isEmpty() ? span.first() : before.getLast().firstRevision();
    tallies.countOutside(
        deletedEarlier.stream().filter(each -> each.modRevision() >= shownFrom),
        span.first(),
        Outcome.DELETED_EARLIER);
    // After a restore, the history begins with the member's start, and no change is cut there.
    boolean mayBeCut =
        oldest > from && isNear(oldest, span.first()) && !times.beginsBetween(oldest, oldest + 1);
    return new Surroundings(
        span,
        before.reversed(),
        selected.listParts(SELECTED_ROWS).reversed(),
        after,
        mayBeCut ? oldest : 0,
        count(rows, row -> row.lastRevision() < span.first()) - Surroundings.count(before),
        count(rows, row -> row.firstRevision() > span.last()) - Surroundings.count(after));
  }

  @Override
  public void begin(long revision) {
    oldest = revision;
  }

  @Override
  public void visit(KeyValue record) {
    long revision = record.modRevision();
    if (revision <= oldest
        || revision < span.first() - NEAR_REVISIONS
        || !keys.contains(record.key())) {
      return;
    }
    boolean isDeletion = record.version() == 0;
    if (isDeletion && revision < span.first()) {
      deletedEarlier.put(record);
    } else if (deletedEarlier.find(record.key()).isPresent()) {
      deletedEarlier.remove(record.key());
    }
    if ((isDeletion || withPuts) && revision <= span.last() + NEAR_REVISIONS) {
      Supplier<Bytes> key = () -> FootprintReader.truncated(record.key()).compact();
      times.changed(revision);
      all.add(revision, key);
      if (revision >= span.first() && revision <= span.last()) {
        selected.add(revision, key);
      }
    }
  }

  @Override
  public void reached(long revision, long millis) {
    times.reached(millis);
  }

  private boolean isNear(long earlier, long later) {
    long age = times.ageMillis(earlier);
    return age == RevisionClock.UNKNOWN || age - times.ageMillis(later) <= NEAR_MILLIS;
  }

  private static long count(List<Burst> rows, Predicate<Burst> isCounted) {
    return Surroundings.count(rows.stream().filter(isCounted).toList());
  }

  /** Keeps the nearest rows, which come first, and joins the others. */
  private static List<Burst> shortened(List<Burst> rows) {
    return Stream.concat(
            rows.stream().limit(NEAR_ROWS),
            rows.stream().skip(NEAR_ROWS).reduce(SurroundingsReader::joined).stream())
        .toList();
  }

  private static Burst joined(Burst one, Burst other) {
    return one.firstRevision() > other.firstRevision()
        ? joined(other, one)
        : new Burst(
            one.firstRevision(),
            other.lastRevision(),
            one.firstAgeMillis(),
            other.lastAgeMillis(),
            one.changes() + other.changes(),
            one.key());
  }
}
