// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.restore.RestoreSource;
import io.cairn.simulator.history.LogEntry;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Restores revisions from an archive, and compares each restored store with the model at that
 * revision.
 */
@OnLane("owner")
public final class ArchiveCheck {
  /**
   * The restorable content of a store.
   *
   * @param history the readable records, each as its revision and content
   * @param leases the TTLs by id
   * @param access the rows of users and roles
   */
  private record Content(
      long compactRevision,
      List<String> history,
      Map<Long, Long> leases,
      Map<Bytes, Bytes> access) {}

  private ArchiveCheck() {}

  /**
   * Restores each of {@code revisions}, and checks that the result matches the store at that
   * revision. Leases, users and the compact revision can change without a new revision. One
   * revision can therefore have several states, and any of them is accepted.
   */
  public static List<Violation> run(
      long clusterId, List<LogEntry> log, ArchiveReader archive, NavigableSet<Long> revisions) {
    Map<Long, Content> unmatched = new TreeMap<>();
    for (long revision : revisions) {
      try (ArchivedState state = archive.open(archive.atRevision(revision))) {
        unmatched.put(revision, contentOf(state.withHistory()));
      } catch (IOException e) {
        return List.of(
            new Violation("A1", "revision " + revision + " is listed, but " + e.getMessage()));
      }
    }
    StoreModel model = new StoreModel(clusterId);
    for (LogEntry entry : log) {
      Command<?> command = entry.command();
      if (command != null) {
        var _ = model.apply(command, entry.identity(), entry.index(), entry.term());
      }
      if (unmatched.containsKey(model.revision())) {
        unmatched.remove(model.revision(), contentOf(model));
      }
    }
    return Stream.concat(
            unmatched.entrySet().stream()
                .limit(1)
                .map(wrong ->
                    "the store never had %s at revision %d"
                        .formatted(wrong.getValue(), wrong.getKey())),
            archive.damage().stream())
        .map(what -> new Violation("A1", what))
        .toList();
  }

  private static Content contentOf(RestoreSource source) throws IOException {
    Content content =
        new Content(source.compactRevision(), new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    var _ =
        source.history((key, record) -> {
          RevisionKey at = RevisionKey.parse(key);
          content.history().add(describe(at.main(), at.tombstone(), record));
        });
    source.leases(lease -> content.leases().put(lease.id(), lease.ttlSeconds()));
    for (Mutation row : source.users()) {
      Mutation.Put put = (Mutation.Put) row;
      content.access().put(put.key(), put.value());
    }
    return content;
  }

  private static Content contentOf(StoreModel model) {
    long floor = model.compactRevision();
    List<String> history = new ArrayList<>();
    model
        .eventsNear(KeyRange.ALL)
        .forEach((revision, events) -> {
          for (Watching.Event event : events) {
            KeyValue kv = KeyValueFormat.decode(event.keyValue());
            boolean readable =
                revision > floor
                    || (event.deletion()
                        ? revision == floor
                        : kv.equals(model.valueAt(kv.key(), floor)));
            if (readable) {
              history.add(describe(revision, event.deletion(), event.keyValue()));
            }
          }
        });
    return new Content(floor, history, model.leases(), model.accessRows());
  }

  private static String describe(long revision, boolean deletion, Bytes keyValue) {
    KeyValue kv = KeyValueFormat.decode(keyValue);
    return revision + (deletion ? " deletes " + kv.key() : " puts " + kv);
  }
}
