// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;

/** Collects from a history the keys that some revisions have deleted, and what happened since. */
@OnLane("caller")
final class Deletions implements HistoryVisitor {
  private final Selection keys;
  private final Span span;
  private final SavedKeys live;
  private final SavedKeys deleted;
  private final SavedKeys later;
  private long oldest;
  private boolean hasTerminating;

  Deletions(Selection keys, Span span, Scratch scratch) {
    this.keys = keys;
    this.span = span;
    this.live = scratch.newKeys();
    this.deleted = scratch.newKeys();
    this.later = scratch.newKeys();
  }

  @Override
  public void begin(long revision) {
    oldest = revision;
  }

  @Override
  public void visit(KeyValue record) {
    Bytes key = record.key();
    if (!keys.contains(key)) {
      return;
    }
    if (record.modRevision() > span.last()) {
      addLater(record);
    } else if (record.version() == 0) {
      if (record.modRevision() >= span.first()) {
        live.find(key).ifPresent(this::addDeleted);
      }
      live.remove(key);
    } else {
      if (!Kubernetes.isTerminating(record.value()) || live.find(key).isEmpty()) {
        live.put(record);
      }
      if (deleted.find(key).isPresent()) {
        addLater(record);
      }
    }
  }

  void addLater(KeyValue record) {
    if (keys.contains(record.key())) {
      later.put(record.withValue(Bytes.EMPTY));
    }
  }

  /**
   * The deleted keys, each with its last value. One that is terminating counts only as a last
   * resort.
   */
  SavedKeys deleted() {
    return deleted;
  }

  /**
   * The last change, without its value, of each key that changed after the span or its deletion.
   */
  SavedKeys later() {
    return later;
  }

  /** The revision at which the history began. */
  long oldest() {
    return oldest;
  }

  /** Whether a deleted object was terminating already when the history began. */
  boolean hasTerminating() {
    return hasTerminating;
  }

  private void addDeleted(KeyValue last) {
    deleted.put(last);
    later.remove(last.key());
    hasTerminating |= Kubernetes.isTerminating(last.value());
  }
}
