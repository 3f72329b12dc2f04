// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Comparator;

/**
 * The key under which a record is stored. It has the same format as in etcd: main revision (8
 * bytes, big endian), an underscore, sub revision (8 bytes), and for a tombstone the letter {@code
 * t}.
 *
 * <p>Hashes are computed over these bytes, so they are the same for all engines and for etcd.
 * Sorting the keys by their bytes sorts them by revision.
 *
 * @param main the revision
 * @param sub the position of the change within its revision
 * @param tombstone whether the record is that of a deletion
 */
public record RevisionKey(long main, int sub, boolean tombstone) {

  /** The order in which records are stored. */
  public static final Comparator<RevisionKey> ORDER =
      Comparator.comparingLong(RevisionKey::main).thenComparingInt(RevisionKey::sub);

  private static final int LENGTH = 17;
  private static final int TOMBSTONE_LENGTH = 18;
  private static final byte SEPARATOR = '_';
  private static final byte TOMBSTONE_MARK = 't';

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Returns the length of an encoded revision key. */
  public static int length(boolean tombstone) {
    return tombstone ? TOMBSTONE_LENGTH : LENGTH;
  }

  /** The position at which a scan continues after this record. */
  public RevisionKey next() {
    return new RevisionKey(main, sub + 1, false);
  }

  /** The key's bytes. */
  public Bytes encode() {
    return encode(main, sub, tombstone);
  }

  /** Encodes a revision key from its components. */
  public static Bytes encode(long main, int sub, boolean tombstone) {
    byte[] key = new byte[length(tombstone)];
    LONG.set(key, 0, main);
    key[8] = SEPARATOR;
    LONG.set(key, 9, (long) sub);
    if (tombstone) {
      key[17] = TOMBSTONE_MARK;
    }
    return Bytes.of(key);
  }

  /**
   * Returns the smallest storage key for revision {@code main}. A scan that uses this key as its
   * exclusive end stops before that revision.
   */
  public static Bytes firstOf(long main) {
    return encode(main, 0, false);
  }

  /**
   * Parses a stored key.
   *
   * @throws IllegalArgumentException if {@code key} is not a revision key
   */
  public static RevisionKey parse(Bytes key) {
    int length = key.length();
    if ((length != LENGTH && length != TOMBSTONE_LENGTH)
        || key.byteAt(8) != SEPARATOR
        || (length == TOMBSTONE_LENGTH && key.byteAt(17) != TOMBSTONE_MARK)) {
      throw new IllegalArgumentException("'" + key + "' is not the key of a revision");
    }
    long main = (long) LONG.get(key.array(), key.offset());
    long sub = (long) LONG.get(key.array(), key.offset() + 9);
    if (main < 0 || sub < 0 || sub > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("'" + key + "' has a revision out of range");
    }
    return new RevisionKey(main, (int) sub, length == TOMBSTONE_LENGTH);
  }

  /** Checks that neither revision number is negative, as the encoding requires. */
  public RevisionKey {
    InvariantViolation.check(main >= 0 && sub >= 0, "revisions are not negative");
  }
}
