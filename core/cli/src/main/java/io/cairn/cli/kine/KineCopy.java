// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.kine;

import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.operations.restore.BackupFile;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One revision of kine as a fully compacted store. Records arrive in key order and are restored in
 * revision order, so they wait in a file.
 */
final class KineCopy implements RestoreSource {
  private record Spooled(long revision, long offset, int length) {}

  private final long revision;
  private final FileChannel spool;
  private final List<Spooled> records = new ArrayList<>();

  /** In kine, a lease's ID is its TTL. */
  private final Set<Long> ttls = new TreeSet<>();

  private long largestUpdateBytes;

  KineCopy(long revision, FileChannel spool) {
    this.revision = revision;
    this.spool = spool;
  }

  void add(KeyValue kv) throws IOException {
    long ttl = Math.clamp(kv.lease(), 0, LeaseRegistry.TTL_SECONDS_MAX);
    if (ttl > 0) {
      ttls.add(ttl);
    }
    // An API server's update names the key in a comparison, a put and a read.
    largestUpdateBytes = Math.max(largestUpdateBytes, 3L * kv.key().length() + kv.value().length());
    // kine keeps no versions, and 0 would mean that the key does not exist.
    long created = kv.createRevision() > 0 ? kv.createRevision() : kv.modRevision();
    Bytes record =
        KeyValueFormat.encode(
            new KeyValue(kv.key(), created, kv.modRevision(), 1, kv.value(), ttl));
    records.add(new Spooled(kv.modRevision(), spool.position(), record.length()));
    for (ByteBuffer rest = record.asByteBuffer(); rest.hasRemaining(); ) {
      var _ = spool.write(rest);
    }
  }

  long largestUpdateBytes() {
    return largestUpdateBytes;
  }

  long keyCount() {
    return records.size();
  }

  @Override
  public long history(BiConsumer<Bytes, Bytes> sink) throws IOException {
    records.sort(Comparator.comparingLong(Spooled::revision));
    var file = new BackupFile(spool);
    long previous = 0;
    for (Spooled record : records) {
      if (record.revision() <= previous || record.revision() > revision) {
        throw new IOException(
            "kine has listed revision %d twice or out of range; upgrade kine"
                .formatted(record.revision()));
      }
      previous = record.revision();
      byte[] content = new byte[record.length()];
      file.read(record.offset(), ByteBuffer.wrap(content));
      sink.accept(RevisionKey.encode(record.revision(), 0, false), Bytes.of(content));
    }
    return revision;
  }

  @Override
  public long compactRevision() {
    return revision;
  }

  @Override
  public long compacted() {
    return revision;
  }

  @Override
  public void leases(Consumer<LeaseRegistry.Lease> sink) {
    ttls.forEach(ttl -> sink.accept(new LeaseRegistry.Lease(ttl, ttl, 0, 0)));
  }

  @Override
  public List<Mutation> users() {
    return List.of();
  }

  @Override
  public List<Alarm> alarms() {
    return List.of();
  }
}
