// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.Scale;
import org.jspecify.annotations.Nullable;

/**
 * The last put of a deleted key, folded into the row of the tombstone.
 *
 * <p>A history record can be more than twice as large as the row of a short key. If the put is the
 * key's only older record, it therefore stays in the columns that a tombstone does not need. The
 * create revision and the length of the value keep their columns; a tombstone without a put has
 * create revision 0. The other numbers form a <em>code</em>, whose lower half takes the place of
 * the history link, and whose upper half takes that of the lease.
 *
 * <p>From its lowest bit, the code has the length of the lease field, the sub revision, the version
 * minus 1, and the distance between the two main revisions. Each of the first three is a sequence
 * of hexadecimal digits, with a 1 bit before each digit and a 0 bit at the end.
 *
 * @param size a {@link RecordSize}
 */
record DeletedPut(KeyRecord record, long size) {
  /** The code of a put that needs a history record. */
  static final long UNFOLDED = -1;

  /** A revision is large from this many changes on. */
  private static final int LARGE = 256;

  private static final int DIGIT_BITS = 4;
  private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;

  /** Whether the change with this sub revision is known to belong to a large revision. */
  static boolean isOfLargeRevision(int sub) {
    return sub >= Scale.count(LARGE);
  }

  /** The put that is folded into a row, if any. */
  static @Nullable DeletedPut of(PageMemory s, long b, long row) {
    return Page.isFolded(s, b, row)
        ? decode(
            Page.create(s, b, row),
            Page.valueLength(s, b, row),
            Page.leaseColumn(s, b, row),
            Page.linkColumn(s, b, row))
        : null;
  }

  /** The put that is folded into an unpacked row, if any. */
  static @Nullable DeletedPut of(PageRows rows, int i) {
    return rows.version[i] == 0 && rows.create[i] != 0
        ? decode(rows.create[i], rows.valueLength[i], rows.lease[i], rows.link[i])
        : null;
  }

  /** Returns the code for the tombstone with this sub revision, or {@link #UNFOLDED}. */
  long code(int tombstoneSub) {
    // A negative distance, which an unordered create revision can have, gives UNFOLDED.
    long code = record.modRevision() - record.createRevision();
    code = prepend(record.version() - 1, code);
    code = prepend(record.sub(), code);
    code = prepend(RecordSize.leaseLength(size), code);
    // The upper half may widen every row of the leaf, which does not pay for a few tombstones.
    boolean pays = code >>> Integer.SIZE == 0 || isOfLargeRevision(tombstoneSub);
    return pays && record.createRevision() > 0 ? code : UNFOLDED;
  }

  /** Adds this put to the front of a chain, and returns the new head. */
  int push(HistoryPages history, int link) {
    return history.push(
        record.createRevision(), record.modRevision(), record.version(), record.sub(), size, link);
  }

  private static long prepend(long number, long code) {
    int digits = Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(number), DIGIT_BITS);
    if (digits * (DIGIT_BITS + 1) + 1 >= Long.numberOfLeadingZeros(code)) {
      return UNFOLDED;
    }
    long longer = code << 1;
    for (long rest = number; rest != 0; rest >>>= DIGIT_BITS) {
      longer = (longer << DIGIT_BITS | (rest & DIGIT_MASK)) << 1 | 1;
    }
    return longer;
  }

  private static DeletedPut decode(long create, int valueLength, long upper, int lower) {
    long code = upper << Integer.SIZE | Integer.toUnsignedLong(lower);
    long[] numbers = new long[3];
    for (int i = 0; i < numbers.length; i++) {
      for (; (code & 1) != 0; code >>>= DIGIT_BITS + 1) {
        numbers[i] = numbers[i] << DIGIT_BITS | (code >>> 1 & DIGIT_MASK);
      }
      code >>>= 1;
    }
    return new DeletedPut(
        new KeyRecord(create, create + code, (int) numbers[1], numbers[2] + 1),
        RecordSize.ofLengths(valueLength, (int) numbers[0]));
  }
}
