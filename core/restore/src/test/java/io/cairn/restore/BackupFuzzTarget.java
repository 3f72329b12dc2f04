// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.backup.WrittenDatabase;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.snapshot.BulkLoader;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The input is a list of edits to a valid backup, because a backup file is mostly padding that a
 * fuzzer would mutate in vain. An edit either stores an entry in a bucket before the file is
 * written or overwrites a byte of the written file.
 *
 * <p>Every tool must succeed or throw {@link BackupException}. An undamaged file must read back as
 * it was written, and a restored engine must hold what the dry run predicted.
 */
final class BackupFuzzTarget {
  private static final int PAGE_BYTES = 4096;
  private static final List<String> BUCKETS = List.copyOf(new EtcdBuckets().all.keySet());
  private static final List<ConfigurationChange> FOUNDERS =
      List.of(MemberChange.ofInitialMember(1, "m1", List.of("http://one:2380")).encode());
  private static final BulkLoader.Progress SILENT = (_, _) -> {};

  private BackupFuzzTarget() {}

  private record Damage(int page, int offset, byte value) {}

  static List<byte[]> seeds() {
    EtcdBuckets etcd =
        new EtcdBuckets()
            .put("a", 3, 3, 1, 7)
            .put("a", 4, 3, 2, 7)
            .tombstone("a", 5)
            .lease(7, 600, 42)
            .alarm(99, 2)
            .meta("scheduledCompactRev", RevisionKey.encode(3, 0, false))
            .meta("finishedCompactRev", RevisionKey.encode(2, 0, false));
    Bytes root = Bytes.utf8("root");
    etcd.bucket("auth").put(Bytes.utf8("authEnabled"), Bytes.of(new byte[] {1}));
    etcd.bucket("auth").put(Bytes.utf8("authRevision"), EtcdBuckets.number(4));
    etcd.bucket("authUsers")
        .put(root, new UserRecord("root", root, List.of("root"), false).encode());
    Permission read = new Permission(Permission.Kind.READ, KeyRange.prefix(root));
    etcd.bucket("authRoles").put(root, new RoleRecord("root", List.of(read)).encode());

    List<byte[]> seeds = new ArrayList<>();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int bucket = 0; bucket < BUCKETS.size(); bucket++) {
      for (Map.Entry<Bytes, Bytes> entry : etcd.bucket(BUCKETS.get(bucket)).entrySet()) {
        ByteArrayOutputStream edit = new ByteArrayOutputStream();
        edit.write(bucket);
        for (Bytes field : List.of(entry.getKey(), entry.getValue())) {
          edit.write(field.length());
          edit.writeBytes(field.toByteArray());
        }
        seeds.add(edit.toByteArray());
        all.writeBytes(edit.toByteArray());
      }
    }
    seeds.add(all.toByteArray());
    for (byte page = 0; page < 10; page++) {
      seeds.add(new byte[] {-1, page, 0, 16, 1});
    }
    return seeds;
  }

  static void check(byte[] input) throws IOException {
    EtcdBuckets etcd = new EtcdBuckets();
    // Three large records make the bucket a tree with a branch page and an overflow page.
    for (int i = 0; i < 3; i++) {
      Bytes value = Bytes.of(new byte[2000 * (i + 1)]);
      KeyValue record = new KeyValue(Bytes.utf8("large" + i), 2, 2, 1, value, 0);
      etcd.record(RevisionKey.encode(2, i, false), KeyValueFormat.encode(record));
    }
    List<Damage> damages = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(input); in.remaining() >= 5; ) {
      byte kind = in.get();
      if (kind < 0) {
        damages.add(new Damage(in.get() & 0xff, in.getShort() & (PAGE_BYTES - 1), in.get()));
      } else {
        etcd.bucket(BUCKETS.get(kind % BUCKETS.size())).put(field(in), field(in));
      }
    }
    byte[] file = WrittenDatabase.of(etcd.all);
    if (damages.isEmpty()) {
      assertThat(contents(DatabaseReader.open(WrittenDatabase.bytes(file)))).isEqualTo(etcd.all);
    }
    damages.forEach(damage -> apply(damage, file));
    runTools(file);
  }

  private static Bytes field(ByteBuffer in) {
    int length = in.hasRemaining() ? in.get() & 0xff : 0;
    byte[] field = new byte[Math.min(length, in.remaining())];
    in.get(field);
    return Bytes.of(field);
  }

  private static void apply(Damage damage, byte[] file) {
    int page = damage.page() * PAGE_BYTES % file.length;
    file[page + damage.offset()] = damage.value();
    if (page < 2 * PAGE_BYTES) {
      // Repair the FNV-1a checksum of a meta page, or the reader would ignore the page.
      long hash = 0xcbf29ce484222325L;
      for (int at = page + 16; at < page + 72; at++) {
        hash = (hash ^ (file[at] & 0xff)) * 0x100000001b3L;
      }
      ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).putLong(page + 72, hash);
    }
  }

  private static Map<String, Map<Bytes, Bytes>> contents(DatabaseReader database)
      throws IOException {
    Map<String, Map<Bytes, Bytes>> buckets = new TreeMap<>();
    for (String name : database.buckets()) {
      Map<Bytes, Bytes> bucket = new TreeMap<>();
      for (BucketEntries entries = database.entries(name); entries.next(); ) {
        bucket.put(entries.key(), entries.value());
      }
      buckets.put(name, bucket);
    }
    return buckets;
  }

  private static void runTools(byte[] file) throws IOException {
    Backup backup =
        unlessRefused(() -> Backup.open(DatabaseReader.open(WrittenDatabase.bytes(file))));
    if (backup == null) {
      return;
    }
    var _ = unlessRefused(() -> BackupStatus.of(backup));
    var _ = unlessRefused(() -> BackupHash.of(backup, 0));
    Restoration restoration = new Restoration(backup, FOUNDERS, 0);
    StorageOptions options = new StorageOptions(Path.of("."), Tables.ALL, 1 << 20, Path.of("."));
    try (StorageEngine engine = new MemoryBackend().open(options)) {
      Restoration.Content written = unlessRefused(() -> restoration.fill(engine, SILENT));
      if (written != null) {
        assertThat(Restoration.checksum(engine, SILENT)).isEqualTo(written.checksum());
        assertThat(Restoration.digest(engine, SILENT)).isEqualTo(written.digest());
      }
    }
  }

  private interface Tool<T> {
    T run() throws IOException;
  }

  private static <T> @Nullable T unlessRefused(Tool<T> tool) throws IOException {
    try {
      return tool.run();
    } catch (BackupException e) {
      return null;
    }
  }
}
