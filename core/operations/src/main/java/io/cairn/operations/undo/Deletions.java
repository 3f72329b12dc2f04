// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.Map;
import java.util.TreeMap;

/** Collects from a history the keys that some revisions have deleted, and what happened since. */
@OnLane("caller")
final class Deletions implements HistoryVisitor {
  private final Selection keys;
  private final Span span;
  private final SavedKeys live;
  private final SavedKeys deleted;
  private final SavedKeys later;

  /** For each object whose deletion has begun, the first record that shows it. */
  private final SavedKeys marked;

  /** The revision since which each terminating namespace is known to be so. */
  private final Map<String, Long> marks = new TreeMap<>();

  private long oldest;
  private boolean hasTerminating;

  Deletions(Selection keys, Span span, Scratch scratch) {
    this.keys = keys;
    this.span = span;
    this.live = scratch.newKeys();
    this.deleted = scratch.newKeys();
    this.later = scratch.newKeys();
    this.marked = scratch.newKeys();
  }

  @Override
  public void begin(long revision) {
    oldest = revision;
  }

  @Override
  public void visit(KeyValue record) {
    Bytes key = record.key();
    if (keys.holdsNamespace(key)) {
      if (Kubernetes.isTerminating(record.value())) {
        marks.putIfAbsent(keys.namespaceOf(key), record.modRevision());
      } else {
        marks.remove(keys.namespaceOf(key));
      }
    }
    if (!keys.contains(key)) {
      return;
    }
    followMark(record);
    if (record.modRevision() > span.last()) {
      addLater(record);
    } else if (record.version() == 0) {
      if (record.modRevision() >= span.first()) {
        live.find(key).ifPresent(this::addDeleted);
      }
      live.remove(key);
    } else {
      // Controllers react to the emptying of a namespace. For example, a job fails without its pod.
      boolean isDoomed = Kubernetes.isDoomed(record) || markOf(key) < record.modRevision();
      if (!isDoomed || live.find(key).isEmpty()) {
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
   * The deleted keys, each with its last value. One from a time when the object or its namespace
   * was terminating counts only as a last resort.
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

  /** Returns the earliest known record with the mark that {@code current} has. */
  KeyValue firstMarked(KeyValue current) {
    return marked.find(current.key()).orElse(current);
  }

  /** The revision at which the history began. */
  long oldest() {
    return oldest;
  }

  /** Whether a deleted object or its namespace was terminating already when the history began. */
  boolean hasTerminating() {
    return hasTerminating;
  }

  private void followMark(KeyValue record) {
    boolean isMarked = Kubernetes.isDoomed(record) || Kubernetes.isUninstalled(record);
    boolean wasMarked = marked.find(record.key()).isPresent();
    if (isMarked && !wasMarked) {
      marked.put(record.withValue(Bytes.EMPTY));
    } else if (wasMarked && !isMarked) {
      marked.remove(record.key());
    }
  }

  private void addDeleted(KeyValue last) {
    deleted.put(last);
    later.remove(last.key());
    hasTerminating |= Kubernetes.isDoomed(last) || markOf(last.key()) <= oldest;
  }

  private long markOf(Bytes key) {
    return marks.isEmpty()
        ? Long.MAX_VALUE
        : marks.getOrDefault(keys.namespaceOf(key), Long.MAX_VALUE);
  }
}
