// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.zip.CRC32;

/**
 * The state of a store at each revision. It is read by ranges, so it shares no code with the
 * watches that it judges.
 */
final class StoreHistory {
  /** A key's value, or its deletion, in a form that is small and readable. */
  record Version(String key, long revision, String value) {
    static Version of(Entry entry) {
      return new Version(entry.key(), entry.modRevision(), digest(entry.valueBytes()));
    }

    static Version of(Change change) {
      return change.entry().map(Version::of).orElse(deletion(change.key(), change.revision()));
    }

    static Version deletion(String key, long revision) {
      return new Version(key, revision, "deleted");
    }

    static String digest(byte[] value) {
      CRC32 sum = new CRC32();
      sum.update(value);
      return value.length + " bytes #" + sum.getValue();
    }
  }

  private final CairnClient local;
  private final List<SortedMap<String, Version>> states = new ArrayList<>(List.of(new TreeMap<>()));
  private final List<Version> changes = new ArrayList<>();
  private long compactRevision;

  StoreHistory(CairnClient local) {
    this.local = local;
  }

  synchronized long revision() {
    return local.list(Keys.key("none")).revision();
  }

  synchronized long compactRevision() {
    return compactRevision;
  }

  synchronized void duringAlarm(Runnable action) {
    LocksContract.duringAlarm(local, action);
  }

  /** Records all revisions so far, and returns one at which the store may then be compacted. */
  synchronized long permitCompaction(int keptRevisions) {
    record();
    compactRevision = Math.max(compactRevision, Math.max(1, states.size() - 1 - keptRevisions));
    return compactRevision;
  }

  synchronized void record() {
    for (long revision = states.size(), last = revision(); revision <= last; revision++) {
      SortedMap<String, Version> before = states.getLast();
      SortedMap<String, Version> state = new TreeMap<>();
      for (Entry entry : keysAt(revision)) {
        if (entry.modRevision() == revision) {
          changes.add(Version.of(local.list(Keys.key(entry.key()), revision).iterator().next()));
        }
        state.put(
            entry.key(),
            entry.modRevision() == revision
                ? changes.getLast()
                : Objects.requireNonNull(before.get(entry.key())));
      }
      for (String key : before.keySet()) {
        if (!state.containsKey(key)) {
          changes.add(Version.deletion(key, revision));
        }
      }
      states.add(state);
    }
  }

  synchronized List<Version> state(String prefix, long revision) {
    return List.copyOf(states.get((int) revision).subMap(prefix, prefix + "~").values());
  }

  List<List<Version>> states(String prefix, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(revision -> state(prefix, revision))
        .toList();
  }

  synchronized List<Version> changes(String prefix, long first, long last) {
    return changes.stream()
        .filter(each ->
            each.key().startsWith(prefix) && each.revision() >= first && each.revision() <= last)
        .toList();
  }

  private List<Entry> keysAt(long revision) {
    var request =
        RangeRequest.of(KeyRange.ALL)
            .withRevision(revision)
            .withSerializable(true)
            .withKeysOnly(true);
    return local
        .store()
        .kv()
        .range(Caller.LOCAL, request)
        .toCompletableFuture()
        .join()
        .kvs()
        .stream()
        .map(Namespace.ROOT::decode)
        .toList();
  }
}
