// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.kernel.inspection.Bursts;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.operations.undo.HistoryTimes;
import io.cairn.operations.undo.Kubernetes;
import io.cairn.operations.undo.Selection;
import io.cairn.operations.undo.Span;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.KeyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists the changes of a history where no member can: in a copy, or for some keys of a prefix. */
@OnLane("caller")
final class ChangeList implements HistoryVisitor {
  private final Selection keys;
  private final long until;
  private final HistoryTimes times;
  private final Bursts deletions;
  private final Bursts puts;
  private long oldest;
  private long terminatingSince;
  private @Nullable Span namespaceDeletion;

  ChangeList(Selection keys, long until, HistoryTimes times) {
    this.keys = keys;
    this.until = until;
    this.times = times;
    this.deletions = new Bursts(times::ageMillis);
    this.puts = new Bursts(times::ageMillis);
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
      times.changed(revision);
      (record.version() == 0 ? deletions : puts)
          .add(revision, () -> FootprintReader.truncated(record.key()).compact());
    }
  }

  @Override
  public void reached(long revision, long millis) {
    times.reached(millis);
  }

  Changes changes(long newest, int rowsMax) {
    return new Changes(newest, oldest, deletions.list(rowsMax), puts.list(rowsMax));
  }

  /** The revisions in which Kubernetes last emptied and deleted the selected namespace. */
  Optional<Span> namespaceDeletion() {
    return Optional.ofNullable(namespaceDeletion);
  }

  private void followNamespace(KeyValue record) {
    if (record.version() == 0 && terminatingSince != 0 && record.modRevision() > oldest) {
      namespaceDeletion = new Span(Math.max(terminatingSince, oldest + 1), record.modRevision());
    }
    if (!Kubernetes.isTerminating(record.value())) {
      terminatingSince = 0;
    } else if (terminatingSince == 0) {
      terminatingSince = record.modRevision();
    }
  }
}
