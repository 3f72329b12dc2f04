// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.kernel.inspection.Bursts;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.KeyValue;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the changes of a history where no member can: in a copy, or for some keys of a prefix. */
@OnLane("caller")
final class ChangeList implements HistoryVisitor {
  private static final int SECONDS_MAX = 1 << 18;

  private final Selection keys;
  private final long until;
  private final long nowMillis = System.currentTimeMillis();

  /** The time of each second with a listed change, by the first such revision. */
  private final NavigableMap<Long, Long> times = new TreeMap<>();

  private final Bursts deletions = new Bursts(this::ageMillis);
  private final Bursts puts = new Bursts(this::ageMillis);
  private long oldest;
  private long firstUndated;
  private long terminatingSince;
  private @Nullable Span namespaceDeletion;

  ChangeList(Selection keys, long until) {
    this.keys = keys;
    this.until = until;
  }

  @Override
  public void begin(long revision) {
    oldest = revision;
  }

  @Override
  public void visit(KeyValue record) {
    long revision = record.modRevision();
    if (revision > until || !keys.contains(record.key())) {
      return;
    }
    if (keys.isNamespace(record.key())) {
      followNamespace(record);
    }
    if (revision > oldest) {
      firstUndated = firstUndated == 0 ? revision : firstUndated;
      (record.version() == 0 ? deletions : puts)
          .add(revision, () -> FootprintReader.truncated(record.key()).compact());
    }
  }

  @Override
  public void reached(long revision, long millis) {
    if (firstUndated != 0
        && (times.isEmpty() || Math.abs(millis - times.lastEntry().getValue()) >= 1000)) {
      times.put(firstUndated, millis);
      if (times.size() > SECONDS_MAX) {
        times.pollFirstEntry();
      }
    }
    firstUndated = 0;
  }

  Changes changes(long newest, int rowsMax) {
    return new Changes(newest, oldest, deletions.list(rowsMax), puts.list(rowsMax));
  }

  /** The revisions in which Kubernetes last emptied and deleted the selected namespace. */
  Optional<Span> namespaceDeletion() {
    return Optional.ofNullable(namespaceDeletion);
  }

  private void followNamespace(KeyValue record) {
    if (record.version() == 0 && terminatingSince != 0) {
      namespaceDeletion = new Span(terminatingSince, record.modRevision());
    }
    if (!Kubernetes.isTerminating(record.value())) {
      terminatingSince = 0;
    } else if (terminatingSince == 0) {
      terminatingSince = record.modRevision();
    }
  }

  private long ageMillis(long revision) {
    var second = times.floorEntry(revision);
    return second == null ? RevisionClock.UNKNOWN : Math.max(0, nowMillis - second.getValue());
  }
}
