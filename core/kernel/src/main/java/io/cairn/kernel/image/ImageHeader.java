// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.index.LeafEncoder;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header of an image file. The leaves of the index follow the header, in frames ({@link
 * ImageFrames}).
 *
 * <p>Each leaf was copied at some revision between {@code from} and {@code to}, inclusive. The
 * image therefore contains all records up to {@code from}, except compacted records. It contains no
 * record after {@code to}.
 *
 * @param owner the engine that the image describes
 * @param from the store's revision when the first leaf was copied
 * @param to the store's revision when the last leaf was copied
 * @param compacted the compact revision while the leaves were copied; that compaction had already
 *     finished
 * @param anchor the fingerprint of the revision {@code to}; see {@link #anchorOf}
 * @param scanCost the store's scan cost at the revision {@code from}; see {@link ImageKeeper}
 * @param checksum the checksum of the last frame
 */
record ImageHeader(
    ImageLocation.Owner owner,
    long from,
    long to,
    long compacted,
    int anchor,
    long scanCost,
    int checksum) {
  static final int BYTES = 9 * Long.BYTES + 4 * Integer.BYTES;

  /**
   * The magic number: the letters CAIRNIX, followed by the format version of the header and frames.
   */
  private static final long MAGIC = 0x434149524e495831L;

  /**
   * Reads the header of a file.
   *
   * @throws IOException if it is damaged, or has another format
   */
  static ImageHeader read(DiskFile file) throws IOException {
    byte[] bytes = new byte[BYTES];
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (file.read(0, in) < BYTES || in.flip().getLong() != MAGIC || !isSupported(in.getInt())) {
      throw new IOException("this release does not support the format of the file");
    }
    ImageHeader header =
        new ImageHeader(
            new ImageLocation.Owner(in.getLong(), in.getLong(), in.getLong(), in.getLong()),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getInt(),
            in.getLong(),
            in.getInt());
    if (in.getInt() != checksumOf(bytes)) {
      throw new IOException("the checksum of the header does not match");
    }
    return header;
  }

  /** Writes the header for leaves of the given {@linkplain LeafEncoder#version version}. */
  void write(DiskFile file, int version) throws IOException {
    byte[] bytes = new byte[BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).putLong(MAGIC).putInt(version);
    out.putLong(owner.clusterId()).putLong(owner.memberId());
    out.putLong(owner.incarnation()).putLong(owner.engine());
    out.putLong(from).putLong(to).putLong(compacted).putInt(anchor);
    out.putLong(scanCost).putInt(checksum);
    file.write(0, out.putInt(checksumOf(bytes)).flip());
  }

  /**
   * Whether a compaction may have removed records that are needed to bring the image up to date. If
   * a key was deleted after {@code from} and its tombstone has been compacted, loading the image
   * would bring the key back.
   */
  boolean isOvertakenBy(long compactRevision) {
    return compactRevision > from;
  }

  /**
   * Computes a fingerprint of the last record in {@code revision}, including the record's value.
   * Returns 0 if there is no such record. A compaction at or below {@code revision} never removes
   * this record.
   */
  static int anchorOf(StorageView view, long revision) {
    try (Cursor cursor =
        view.scanReverse(
            Tables.REVISIONS, RevisionKey.firstOf(revision), RevisionKey.firstOf(revision + 1))) {
      CRC32C crc = new CRC32C();
      if (cursor.next()) {
        crc.update(cursor.value().asByteBuffer());
      }
      return (int) crc.getValue();
    }
  }

  private static boolean isSupported(int version) {
    return version >= LeafEncoder.VERSION_MIN && version <= LeafEncoder.VERSION;
  }

  private static int checksumOf(byte[] header) {
    CRC32C crc = new CRC32C();
    crc.update(header, 0, BYTES - Integer.BYTES);
    return (int) crc.getValue();
  }
}
