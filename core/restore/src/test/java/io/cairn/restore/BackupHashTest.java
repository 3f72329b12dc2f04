// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class BackupHashTest {
  /** Histories and their hashes, recorded from etcd 3.7.1. The file describes its own format. */
  private static final String HASHES = "/io/cairn/kernel/maintenance/etcd-hashes.txt";

  /**
   * A subset of the histories is enough here. {@code EtcdHashesTest} checks a member's hashes
   * against all of them.
   */
  private static final int LINES = 300;

  private EtcdBuckets etcd = new EtcdBuckets();
  private Map<String, KeyValue> alive = new TreeMap<>();
  private long revision = 1;
  private long compacted = -1;

  /** The backups still hold all compacted records, like backups taken during a compaction. */
  @Test
  void hashesAreThoseOfEtcd() throws IOException {
    int hashes = 0;
    for (String line : lines()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "new" -> reset();
        case "txn" -> apply(words);
        case "compact" -> {
          compacted = Long.parseLong(words[1]);
          etcd.meta("scheduledCompactRev", RevisionKey.firstOf(compacted));
        }
        case "hash" -> {
          // Skip hashes with a different compact revision. The member cached those during a
          // compaction.
          if (Long.parseLong(words[3]) == compacted) {
            hashes++;
            BackupHash hash = BackupHash.of(etcd.backup(), Long.parseLong(words[1]));
            assertThat(
                    "hash %s %d %d %d"
                        .formatted(
                            words[1],
                            Integer.toUnsignedLong(hash.hash()),
                            hash.compactRevision(),
                            hash.hashRevision()))
                .isEqualTo(line);
          }
        }
        default -> {} // a comment
      }
    }
    assertThat(hashes).isGreaterThan(50);
  }

  @Test
  void revisionOutsideOfTheBackupIsRefused() throws IOException {
    Backup backup =
        new EtcdBuckets()
            .put("a", 5, 5, 1, 0)
            .meta("finishedCompactRev", RevisionKey.firstOf(4))
            .backup();

    assertThatThrownBy(() -> BackupHash.of(backup, 6))
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.FutureRevision()));
    assertThatThrownBy(() -> BackupHash.of(backup, 3))
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.Compacted(4)));
    assertThat(BackupHash.of(backup, 4).hashRevision()).isEqualTo(4);
  }

  private void reset() {
    etcd = new EtcdBuckets();
    alive = new TreeMap<>();
    revision = 1;
    compacted = -1;
  }

  private void apply(String[] words) {
    long next = revision + 1;
    int sub = 0;
    for (int i = 1; i < words.length; i++) {
      String[] put = words[i].split("=", -1);
      KeyValue before = alive.get(put[0]);
      Bytes key = Bytes.utf8(put[0]);
      if (put.length == 2) {
        KeyValue kv =
            new KeyValue(
                key,
                before == null ? next : before.createRevision(),
                next,
                before == null ? 1 : before.version() + 1,
                Bytes.utf8(put[1]),
                0);
        alive.put(put[0], kv);
        etcd.record(RevisionKey.encode(next, sub++, false), KeyValueFormat.encode(kv));
      } else if (before != null) {
        alive.remove(put[0]);
        KeyValue deleted = new KeyValue(key, 0, 0, 0, Bytes.EMPTY, 0);
        etcd.record(RevisionKey.encode(next, sub++, true), KeyValueFormat.encode(deleted));
      }
    }
    revision = sub == 0 ? revision : next;
  }

  private static List<String> lines() throws IOException {
    try (InputStream file = BackupHashTest.class.getResourceAsStream(HASHES)) {
      return new String(Objects.requireNonNull(file).readAllBytes(), UTF_8)
          .lines()
          .limit(LINES)
          .toList();
    }
  }
}
