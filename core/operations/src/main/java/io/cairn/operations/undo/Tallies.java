// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Counts the keys of each outcome, in all and by folder. */
@OnLane("caller")
public final class Tallies {
  /** Further folders count towards the prefix. */
  private static final int FOLDERS_MAX = 10_000;

  /** The keys with one outcome: their number, and the first of them. */
  public static final class Tally {
    public long count;
    public final List<Bytes> keys = new ArrayList<>();

    /** The revision of each listed key that lies outside the selection. */
    public final Map<Bytes, Long> revisions = new TreeMap<>();

    public final Map<Bytes, Long> folders = new TreeMap<>();
  }

  private final Selection selection;
  private final long listedMax;
  private final Map<Outcome, Tally> all = new EnumMap<>(Outcome.class);

  private long currentRevision;
  private boolean hasKubernetesObjects;
  private boolean hasBareNamespace;

  public Tallies(Selection selection, long listedMax) {
    this.selection = selection;
    this.listedMax = listedMax;
  }

  void count(Bytes key, Outcome outcome) {
    Tally tally = all.computeIfAbsent(outcome, _ -> new Tally());
    if (tally.count++ < listedMax) {
      tally.keys.add(key.compact());
    }
    Bytes folder = selection.folderOf(key);
    boolean fits = tally.folders.size() < FOLDERS_MAX || tally.folders.containsKey(folder);
    tally.folders.merge(fits ? folder.compact() : selection.prefix(), 1L, Long::sum);
  }

  /** Counts changes outside a selection, and lists those nearest to its {@code edge}. */
  void countOutside(Stream<KeyValue> changes, long edge, Outcome outcome) {
    var nearest =
        new TreeSet<>(
            Comparator.<KeyValue>comparingLong(each -> Math.abs(each.modRevision() - edge))
                .thenComparing(KeyValue::key));
    changes.forEach(each -> {
      count(each.key(), outcome);
      nearest.add(each);
      if (nearest.size() > listedMax) {
        nearest.pollLast();
      }
    });
    Tally tally = all.get(outcome);
    if (tally != null) {
      tally.keys.clear();
      for (KeyValue each : nearest) {
        tally.keys.add(each.key());
        tally.revisions.put(each.key(), each.modRevision());
      }
    }
  }

  /** Notes the revision at which the current keys were read. */
  void comparesWith(long revision) {
    currentRevision = revision;
  }

  public long currentRevision() {
    return currentRevision;
  }

  /** Notes a value that the undo writes. */
  void writes(Bytes key, Bytes value) {
    hasBareNamespace |= selection.isBareNamespace(key) && Kubernetes.isObject(value);
    hasKubernetesObjects = hasKubernetesObjects || Kubernetes.isObject(value);
  }

  public boolean hasKubernetesObjects() {
    return hasKubernetesObjects;
  }

  public boolean hasBareNamespace() {
    return hasBareNamespace;
  }

  public boolean hasAny(Outcome... outcomes) {
    return Stream.of(outcomes).anyMatch(all::containsKey);
  }

  public void forEach(BiConsumer<Outcome, Tally> action) {
    all.forEach(action);
  }
}
