// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment in use. Each segment stores two copies of its header.
 *
 * @param previousEnd the end of the previous segment's data, at the time this segment was started
 * @param chain the last checksum of the previous segment
 * @param previousIndex the last index of the log at that time; 0 if it was not recorded
 * @param isContinued whether the log has moved on to the next segment, whose file must then exist
 */
record SegmentHeader(
    WalIdentity identity,
    long sequence,
    Position previousEnd,
    int chain,
    long previousIndex,
    boolean isContinued) {

  /**
   * Writes both copies of the header and advances the buffer's position. The position must
   * initially be 0.
   */
  void write(ByteBuffer out) {
    writeCopy(out, 0);
    writeCopy(out, WalFormat.HEADER_BYTES);
    out.position(WalFormat.FIRST_BATCH);
  }

  /**
   * Records in {@code segment} that the log continues in the next segment. The caller must sync the
   * file. Only the second copy of the header is rewritten, so a torn write leaves the first copy
   * intact.
   */
  static void markContinued(Segment segment) throws IOException {
    SegmentHeader header = read(segment);
    if (header == null) {
      throw new WalDamagedException(segment.path(), 0, "the header is invalid");
    }
    ByteBuffer copy = ByteBuffer.allocate(WalFormat.HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    new SegmentHeader(
            header.identity,
            header.sequence,
            header.previousEnd,
            header.chain,
            header.previousIndex,
            true)
        .writeCopy(copy, 0);
    segment.file().write(WalFormat.HEADER_BYTES, copy);
  }

  /** Reads the header of a segment from its file; null if neither copy is intact. */
  static @Nullable SegmentHeader read(Segment segment) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(WalFormat.FIRST_BATCH).order(ByteOrder.LITTLE_ENDIAN);
    segment.read(0, in);
    in.flip();
    // Read the second copy first, because only that copy records whether the log continues in the
    // next segment.
    for (int at = WalFormat.HEADER_BYTES; at >= 0; at -= WalFormat.HEADER_BYTES) {
      if (in.getLong(at + 4) != WalFormat.SEGMENT_MAGIC || in.getInt(at) != checksum(in, at)) {
        continue;
      }
      int version = in.getInt(at + 12);
      if (version != WalFormat.VERSION) {
        throw new WalDamagedException(
            segment.path(),
            at,
            "the format version is " + version + " instead of " + WalFormat.VERSION);
      }
      return new SegmentHeader(
          new WalIdentity(in.getLong(at + 24), in.getLong(at + 32), in.getLong(at + 40)),
          in.getLong(at + 48),
          new Position(in.getLong(at + 64), in.getLong(at + 72)),
          in.getInt(at + 80),
          in.getLong(at + 88),
          in.getInt(at + 84) != 0);
    }
    return null;
  }

  private void writeCopy(ByteBuffer out, int at) {
    out.putLong(at + 4, WalFormat.SEGMENT_MAGIC);
    out.putInt(at + 12, WalFormat.VERSION);
    out.putInt(at + 16, 0); // This field is reserved for the ID of the segment's encryption key.
    out.putInt(at + 20, 0);
    out.putLong(at + 24, identity.clusterId());
    out.putLong(at + 32, identity.memberId());
    out.putLong(at + 40, identity.incarnation());
    out.putLong(at + 48, sequence);
    out.putLong(at + 56, WalFormat.salt(identity, sequence));
    out.putLong(at + 64, previousEnd.sequence());
    out.putLong(at + 72, previousEnd.offset());
    out.putInt(at + 80, chain);
    out.putInt(at + 84, isContinued ? 1 : 0);
    out.putLong(at + 88, previousIndex);
    for (int i = at + 96; i < at + WalFormat.HEADER_BYTES; i++) {
      out.put(i, (byte) 0);
    }
    out.putInt(at, checksum(out, at));
  }

  private static int checksum(ByteBuffer buffer, int at) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.duplicate().limit(at + WalFormat.HEADER_BYTES).position(at + 4));
    return (int) crc.getValue();
  }
}
