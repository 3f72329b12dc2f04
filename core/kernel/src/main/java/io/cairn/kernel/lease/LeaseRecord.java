// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.WireCursor;
import java.nio.ByteBuffer;

/**
 * The stored form of a lease. The key is its ID (8 bytes, big endian). The value is a protobuf
 * message with three fields: the granted TTL in seconds (field 1), the remaining seconds (field 2),
 * and the index of the log entry that granted the lease (field 3).
 */
public final class LeaseRecord {
  private static final int TAG_TTL = 0x08;
  private static final int TAG_REMAINING = 0x10;
  private static final int TAG_GRANT_INDEX = 0x18;

  private LeaseRecord() {}

  /** Returns the mutation that stores a lease. */
  public static Mutation put(Lease lease) {
    FieldWriter value =
        new FieldWriter()
            .number(TAG_TTL >>> 3, lease.ttlSeconds())
            .number(TAG_REMAINING >>> 3, lease.remainingSeconds())
            .number(TAG_GRANT_INDEX >>> 3, lease.grantIndex());
    return new Mutation.Put(Tables.LEASES, key(lease.id()), value.encoded().compact());
  }

  static Mutation delete(long id) {
    return new Mutation.Delete(Tables.LEASES, key(id));
  }

  /** Decodes a stored lease. Throws {@link IllegalArgumentException} if the bytes are malformed. */
  public static Lease decode(Bytes key, Bytes value) {
    if (key.length() != Long.BYTES) {
      throw new IllegalArgumentException(
          "the key of a stored lease has " + key.length() + " bytes instead of 8");
    }
    long id = key.asByteBuffer().getLong();
    long ttl = 0;
    long remaining = 0;
    long grantIndex = 0;
    WireCursor in = new WireCursor(value);
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_TTL -> ttl = in.varint();
        case TAG_REMAINING -> remaining = in.varint();
        case TAG_GRANT_INDEX -> grantIndex = in.varint();
        default -> throw in.malformed("unexpected tag " + tag + " in a lease");
      }
    }
    return new Lease(id, ttl, remaining, grantIndex);
  }

  private static Bytes key(long id) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
  }
}
