// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of snapshot parts. A part consists of its kind, its fields, and a CRC-32C over both
 * (four bytes, big endian). Numbers are varints, byte strings are prefixed with their length.
 *
 * <table>
 *   <caption>Parts</caption>
 *   <tr><th>kind</th><th>fields</th></tr>
 *   <tr><td>1 begin</td><td>format, cluster, sender, whether it resumes an earlier transfer, and if so after which record (key)</td></tr>
 *   <tr><td>2 records</td><td>compact revision and revision of the view, then per record: {@code 2
 * * (main revision - previous main revision)}, plus 1 for a tombstone; sub revision;
 * content</td></tr>
 *   <tr><td>3 survivors</td><td>the exclusive end of the listed key range, whether this is the last
 * survivors part,
 *       and one byte string with the keys of the records, encoded as in a records part</td></tr>
 *   <tr><td>4 table</td><td>name, then keys and values</td></tr>
 *   <tr><td>5 end</td><td>applied index and term, revision, compact revision, revision up to which
 * records are freed, number of records,
 *       their hash</td></tr>
 * </table>
 */
final class PartFormat {
  /** The version of the snapshot format. A receiver refuses any other version. */
  static final int VERSION = 1;

  static final int BEGIN = 1;
  static final int RECORDS = 2;
  static final int SURVIVORS = 3;
  static final int TABLE = 4;
  static final int END = 5;

  /**
   * The content of a snapshot's first part.
   *
   * @param resumeAfter the record after which the sender resumes; null if it starts with the first
   *     record
   */
  record Begin(long cluster, long sender, @Nullable Bytes resumeAfter) {
    Bytes encode() {
      PartWriter part = new PartWriter(BEGIN).add(VERSION).add(cluster).add(sender);
      if (resumeAfter == null) {
        return part.add(0).finish();
      }
      return part.add(1).add(resumeAfter).finish();
    }

    static Begin decode(WireCursor in) {
      long version = in.varint();
      if (version != VERSION) {
        throw in.malformed(
            "the sender uses snapshot format "
                + version
                + "; this version reads format "
                + VERSION);
      }
      long cluster = in.varint();
      long sender = in.varint();
      return new Begin(cluster, sender, in.bool() ? in.bytes() : null);
    }
  }

  /** The content of a snapshot's last part. */
  record End(StoredNumbers numbers, long count, int hash) {
    Bytes encode() {
      return new PartWriter(END)
          .add(numbers.appliedIndex())
          .add(numbers.appliedTerm())
          .add(numbers.revision())
          .add(numbers.compactRevision())
          .add(numbers.compacted())
          .add(count)
          .add(Integer.toUnsignedLong(hash))
          .finish();
    }

    static End decode(WireCursor in) {
      StoredNumbers numbers =
          new StoredNumbers(in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
      return new End(numbers, in.varint(), (int) in.varint());
    }
  }

  /** Writes and reads revision keys. Each key is delta-encoded against the previous key. */
  @OnLane("owner")
  static final class Keys {
    private long main;

    void write(PartWriter part, RevisionKey key) {
      part.add((key.main() - main) << 1 | (key.tombstone() ? 1 : 0)).add(key.sub());
      main = key.main();
    }

    RevisionKey read(WireCursor in) {
      long step = in.varint();
      long sub = in.varint();
      main += step >>> 1;
      if (main < 0 || sub < 0 || sub > Integer.MAX_VALUE) {
        throw in.malformed("a record has a revision out of range");
      }
      return new RevisionKey(main, (int) sub, (step & 1) != 0);
    }
  }

  private PartFormat() {}

  /**
   * Verifies a snapshot part, and returns a cursor over its kind and fields.
   *
   * @throws IllegalArgumentException if the checksum shows that the part is damaged
   */
  static WireCursor open(Bytes part) {
    int length = part.length() - PartWriter.CHECKSUM_BYTES;
    if (length <= 0) {
      throw new IllegalArgumentException("a snapshot part has only " + part.length() + " bytes");
    }
    CRC32C crc = new CRC32C();
    crc.update(part.array(), part.offset(), length);
    if (part.slice(length, part.length()).asByteBuffer().getInt() != (int) crc.getValue()) {
      throw new IllegalArgumentException("a snapshot part does not match its checksum");
    }
    return new WireCursor(part.slice(0, length));
  }
}
