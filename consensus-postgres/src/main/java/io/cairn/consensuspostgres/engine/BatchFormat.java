// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The encoding of a batch: its entries, followed by their CRC-32C.
 *
 * <p>An entry has a kind (1 byte), a member (8 bytes, only for a membership change), a length (4
 * bytes) and a payload. Numbers are big endian. A snapshot chunk uses the same encoding, with one
 * snapshot part as each payload.
 */
final class BatchFormat {
  private static final byte COMMAND = 0;

  /** The kinds of membership change. The stored kind byte is the position in this list plus one. */
  private static final List<Kind> KINDS =
      List.of(Kind.ADD_VOTER, Kind.ADD_LEARNER, Kind.PROMOTE, Kind.REMOVE, Kind.UPDATE);

  private BatchFormat() {}

  static Bytes encode(List<Entry> entries) {
    int size = Integer.BYTES;
    for (Entry entry : entries) {
      size += 1 + (entry.change() == null ? 0 : Long.BYTES) + Integer.BYTES;
      size += entry.payload().length();
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    for (Entry entry : entries) {
      ConfigurationChange change = entry.change();
      if (change == null) {
        out.put(COMMAND);
      } else {
        out.put((byte) (KINDS.indexOf(change.kind()) + 1)).putLong(change.member());
      }
      Bytes payload = entry.payload();
      out.putInt(payload.length()).put(payload.array(), payload.offset(), payload.length());
    }
    out.putInt(checksum(Bytes.of(out.array(), 0, out.position())));
    return Bytes.of(out.array());
  }

  /**
   * Decodes a batch. The payloads are slices of {@code data}.
   *
   * @throws IllegalArgumentException if the checksum does not match
   */
  static List<Entry> decode(Bytes data) {
    int end = data.length() - Integer.BYTES;
    ByteBuffer in = data.asByteBuffer();
    if (end < 0 || in.getInt(end) != checksum(data.slice(0, end))) {
      throw new IllegalArgumentException("the checksum does not match");
    }
    List<Entry> entries = new ArrayList<>();
    while (in.position() < end) {
      byte kind = in.get();
      long member = kind == COMMAND ? 0 : in.getLong();
      int length = in.getInt();
      Bytes payload = data.slice(in.position(), in.position() + length);
      in.position(in.position() + length);
      entries.add(
          kind == COMMAND
              ? new Entry(payload, null)
              : Entry.of(new ConfigurationChange(KINDS.get(kind - 1), member, payload)));
    }
    return entries;
  }

  private static int checksum(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }
}
