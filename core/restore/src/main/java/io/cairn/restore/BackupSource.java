// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The content of an etcd database file, verified as it is read. */
record BackupSource(Backup backup) implements RestoreSource {
  @Override
  public long history(BiConsumer<Bytes, Bytes> sink) throws IOException {
    HistoryEntries history = new HistoryEntries(backup);
    while (history.next()) {
      sink.accept(history.key(), history.record());
    }
    return history.newest();
  }

  @Override
  public long compactRevision() {
    return backup.compaction().compactRevision();
  }

  @Override
  public long compacted() {
    return backup.compaction().finished();
  }

  @Override
  public void leases(Consumer<LeaseRegistry.Lease> sink) throws IOException {
    BucketEntries entries = backup.database().entries(Backup.LEASE);
    while (entries.next()) {
      sink.accept(lease(entries.key(), entries.value()));
    }
  }

  @Override
  public List<Mutation> users() throws IOException {
    return BackupUsers.rows(backup);
  }

  @Override
  public List<Alarm> alarms() {
    return backup.alarms();
  }

  private static LeaseRegistry.Lease lease(Bytes key, Bytes value) throws BackupException {
    long id = 0;
    long ttl = 0;
    long remaining = 0;
    try {
      WireCursor in = new WireCursor(value);
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x08 -> id = in.varint();
          case 0x10 -> ttl = in.varint();
          case 0x18 -> remaining = in.varint();
          default -> throw in.malformed("unexpected tag " + tag + " in a lease");
        }
      }
    } catch (IllegalArgumentException e) {
      throw BackupException.damaged("the lease " + key, String.valueOf(e.getMessage()));
    }
    boolean sound =
        key.length() == Long.BYTES
            && key.asByteBuffer().getLong() == id
            && id != 0
            && ttl > 0
            && ttl <= LeaseRegistry.TTL_SECONDS_MAX
            && remaining >= 0
            && remaining <= ttl;
    if (!sound) {
      throw BackupException.damaged("the lease " + key, "its ID and TTLs are inconsistent");
    }
    return new LeaseRegistry.Lease(id, ttl, remaining, 0);
  }
}
