// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.archive.replay.Catalog;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.restore.Restoration;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/**
 * An archive of format version 1 stays readable. The stored sample has all kinds of segments, with
 * and without encryption. Never replace the sample: a new version of the format adds another file.
 */
final class StoredArchiveTest {
  private static final String KEY = "0123456789abcdef".repeat(4);

  @Test
  void version1IsRestored() throws IOException {
    VirtualObjectStore store = new VirtualObjectStore();
    try (ZipInputStream zip =
        new ZipInputStream(
            Objects.requireNonNull(getClass().getResourceAsStream("archive-1.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        store.put(entry.getName(), Bytes.of(zip.readAllBytes()));
      }
    }
    Timeline timeline =
        new Timeline(
            store,
            Timeline.listNames(store).getFirst(),
            ArchiveKeys.parse(Bytes.utf8(KEY).toByteArray()).withUnencrypted());
    ArchiveReader reader = new ArchiveReader(timeline, Runnable::run, (_, _) -> {});

    List<String> restored = new ArrayList<>();
    for (Catalog.Range range : reader.catalog().ranges()) {
      restored.add(describe(reader, range.firstRevision()));
      restored.add(describe(reader, range.lastRevision()));
    }

    assertThat(reader.checkAllObjects(reader.catalog())).isEmpty();
    for (Segment.Kind kind : Segment.Kind.values()) {
      assertThat(reader.catalog().count(kind)).isPositive();
    }
    assertThat(restored)
        .containsExactly(
            "revision 1, compacted at -1, 0 keys, hash 1084519789, leases [], 0 rows of users",
            "revision 30, compacted at 2, 15 keys, hash 961346316, leases [1, 4, 5, 6, 7], 0 rows"
                + " of users",
            "revision 33, compacted at 2, 16 keys, hash 988023846, leases [1, 4, 5, 6, 7], 0 rows"
                + " of users",
            "revision 61, compacted at 34, 18 keys, hash 1762403946, leases [1, 4, 6, 9, 10, 11,"
                + " 12, 13, 14], 2 rows of users");
  }

  private static String describe(ArchiveReader reader, long revision) throws IOException {
    CrashingEngine engine = new CrashingEngine();
    try (ArchivedState state = reader.open(reader.atRevision(revision))) {
      var _ = new Restoration(state.withHistory(), List.of(), 0).fill(engine, (_, _) -> {});
      List<Long> leases = new ArrayList<>();
      state.withHistory().leases(lease -> leases.add(lease.id()));
      try (StorageView view = engine.view()) {
        return "revision %d, compacted at %d, %d keys, hash %d, leases %s, %d rows of users"
            .formatted(
                revision,
                state.compactRevision(),
                state.keyCount(),
                state.hashKv(view),
                leases,
                state.withHistory().users().size());
      }
    }
  }
}
