// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Counts the keys of each outcome, in all and by folder. */
@OnLane("caller")
final class Tallies {
  /** Further folders count towards the prefix. */
  private static final int FOLDERS_MAX = 10_000;

  /** The keys with one outcome: their number, and the first of them. */
  static final class Tally {
    long count;
    final List<Bytes> keys = new ArrayList<>();
    final Map<Bytes, Long> folders = new TreeMap<>();
  }

  private final Selection selection;
  private final long listedMax;
  private final Map<Outcome, Tally> all = new EnumMap<>(Outcome.class);

  private boolean hasKubernetesObjects;
  private boolean hasBareNamespace;

  Tallies(Selection selection, long listedMax) {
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

  /** Notes a value that the undo writes. */
  void writes(Bytes key, Bytes value) {
    hasBareNamespace |= selection.isBareNamespace(key) && Kubernetes.isObject(value);
    hasKubernetesObjects = hasKubernetesObjects || Kubernetes.isObject(value);
  }

  boolean hasKubernetesObjects() {
    return hasKubernetesObjects;
  }

  boolean hasBareNamespace() {
    return hasBareNamespace;
  }

  boolean hasAny(Outcome... outcomes) {
    return Stream.of(outcomes).anyMatch(all::containsKey);
  }

  void forEach(BiConsumer<Outcome, Tally> action) {
    all.forEach(action);
  }
}
