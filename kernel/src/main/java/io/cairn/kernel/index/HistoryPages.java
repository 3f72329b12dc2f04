// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.InvariantViolation;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The older records of keys: for each key a chain, newest record first, that starts at the key's
 * row.
 *
 * <p>Records of all keys are appended to the page that is being filled, and never changed: a
 * compaction that shortens a chain writes the remaining records again. A page counts its records
 * that are still in use and is freed when there are none.
 *
 * <p>Beside the link to the next older record there is a jump to one much older, so that the record
 * of a given revision is found in logarithmically many steps even if a key was changed a million
 * times: the jumps of a chain form the skew-binary numbers that E. W. Myers describes in "An
 * applicative random-access stack". A jump spans as many records as the two jumps that it leaps
 * over, and one more, when those two are equally long; otherwise it is the plain link.
 *
 * <p>Revisions and versions take four bytes each, and eight on the pages that are begun after one
 * of them has needed more. So a record takes 32 bytes in all but the oldest stores, and 48 there.
 */
final class HistoryPages {

  private static final int AT_SUB = 0;
  private static final int AT_LINK = 4;
  private static final int AT_JUMP = 8;
  private static final int AT_SPAN = 12;
  private static final int AT_NUMBERS = 16;

  // The order of a record's numbers, which have the width of their page.
  private static final int MAIN = 0;
  private static final int CREATE = 1;
  private static final int VERSION = 2;
  private static final int JUMP_MAIN = 3;
  private static final int NUMBERS = 4;

  // A page begins with the number of records in use, and the width.
  private static final int AT_USED = 0;
  private static final int AT_WIDTH = 2;
  private static final int HEADER = 32;

  private static final int SLOT_BITS = 7;

  private final PageSlab slab;
  private final IntConsumer discard;
  private int filling;
  private int filled;
  private int width = Integer.BYTES;

  /** Frees pages by passing them to {@code discard}. */
  HistoryPages(PageSlab slab, IntConsumer discard) {
    this.slab = slab;
    this.discard = discard;
  }

  /** Puts a record on top of the chain {@code link} (0: an empty one) and returns the new chain. */
  int push(long create, long main, long version, int sub, int link) {
    int jump = link;
    int span = 1;
    if (link != 0) {
      int near = jump(slab, link);
      if (near != 0 && span(slab, link) == span(slab, near)) {
        jump = jump(slab, near);
        span = 1 + 2 * span(slab, link);
      }
    }
    long jumpMain = jump == 0 ? 0 : main(slab, jump);
    int id = allocate((main | create | version | jumpMain) >>> Integer.SIZE != 0);
    PageMemory s = slab.memory(filling);
    long at = at(id, width);
    s.setInt(at + AT_SUB, sub);
    s.setInt(at + AT_LINK, link);
    s.setInt(at + AT_JUMP, jump);
    s.setInt(at + AT_SPAN, span);
    setNumber(s, at, MAIN, main);
    setNumber(s, at, CREATE, create);
    setNumber(s, at, VERSION, version);
    setNumber(s, at, JUMP_MAIN, jumpMain);
    return id;
  }

  private int allocate(boolean isWide) {
    if (isWide && width < Long.BYTES) {
      width = Long.BYTES;
      turnPage();
    } else if (filling == 0 || filled == capacity(width)) {
      turnPage();
    }
    slab.memory(filling)
        .setShort(PageSlab.base(filling) + AT_USED, (short) (used(slab, filling) + 1));
    return filling << SLOT_BITS | filled++;
  }

  private void setNumber(PageMemory s, long at, int which, long value) {
    if (width == Long.BYTES) {
      s.setLong(at + AT_NUMBERS + (long) which * width, value);
    } else {
      s.setInt(at + AT_NUMBERS + (long) which * width, (int) value);
    }
  }

  private void turnPage() {
    seal();
    filling = slab.allocate();
    filled = 0;
    slab.memory(filling).setShort(PageSlab.base(filling) + AT_USED, (short) 0);
    slab.memory(filling).setByte(PageSlab.base(filling) + AT_WIDTH, (byte) width);
  }

  /**
   * Starts a new page with the next record; the current one is freed if none of its records is in
   * use.
   */
  void seal() {
    int sealed = filling;
    filling = 0;
    if (sealed != 0 && used(slab, sealed) == 0) {
      discard.accept(sealed);
    }
  }

  /** The page that records are being added to, 0 if none. */
  int filling() {
    return filling;
  }

  /** Marks the record as unused by the newest tree. */
  void release(int id) {
    int page = id >>> SLOT_BITS;
    int used = used(slab, page) - 1;
    InvariantViolation.check(used >= 0, "a history record was released twice");
    slab.memory(page).setShort(PageSlab.base(page) + AT_USED, (short) used);
    if (used == 0 && page != filling) {
      discard.accept(page);
    }
  }

  /** Whether the record lies on a page most of which is unused. */
  boolean isSparse(int id) {
    int page = id >>> SLOT_BITS;
    return page != filling && used(slab, page) < capacity(width(slab, page)) / 4;
  }

  /** The record of a chain that was current at {@code revision}; null if the key was absent. */
  static @Nullable KeyRecord find(PageSlab slab, int chain, long revision) {
    int id = seek(slab, chain, revision);
    return id == 0 || version(slab, id) == 0 ? null : record(slab, id);
  }

  /** The newest record of a chain with a main revision of at most {@code revision}, 0 if none. */
  static int seek(PageSlab slab, int chain, long revision) {
    int id = chain;
    while (id != 0 && main(slab, id) > revision) {
      id = number(slab, id, JUMP_MAIN) > revision ? jump(slab, id) : link(slab, id);
    }
    return id;
  }

  /** Whether a chain has more than {@code records} records. */
  static boolean isLongerThan(PageSlab slab, int chain, int records) {
    int length = 0;
    for (int id = chain; id != 0 && length <= records; id = jump(slab, id)) {
      length += span(slab, id);
    }
    return length > records;
  }

  static KeyRecord record(PageSlab slab, int id) {
    return new KeyRecord(create(slab, id), main(slab, id), sub(slab, id), version(slab, id));
  }

  static long main(PageSlab slab, int id) {
    return number(slab, id, MAIN);
  }

  static long create(PageSlab slab, int id) {
    return number(slab, id, CREATE);
  }

  static long version(PageSlab slab, int id) {
    return number(slab, id, VERSION);
  }

  static int sub(PageSlab slab, int id) {
    return field(slab, id, AT_SUB);
  }

  /** The next older record, 0 at the end. */
  static int link(PageSlab slab, int id) {
    return field(slab, id, AT_LINK);
  }

  private static int jump(PageSlab slab, int id) {
    return field(slab, id, AT_JUMP);
  }

  private static int span(PageSlab slab, int id) {
    return field(slab, id, AT_SPAN);
  }

  static int used(PageSlab slab, int page) {
    return slab.memory(page).getShort(PageSlab.base(page) + AT_USED) & 0xffff;
  }

  private static int field(PageSlab slab, int id, int offset) {
    int page = id >>> SLOT_BITS;
    return slab.memory(page).getInt(at(id, width(slab, page)) + offset);
  }

  private static long number(PageSlab slab, int id, int which) {
    int page = id >>> SLOT_BITS;
    int width = width(slab, page);
    long at = at(id, width) + AT_NUMBERS + (long) which * width;
    PageMemory s = slab.memory(page);
    return width == Long.BYTES ? s.getLong(at) : Integer.toUnsignedLong(s.getInt(at));
  }

  private static int width(PageSlab slab, int page) {
    return slab.memory(page).getByte(PageSlab.base(page) + AT_WIDTH);
  }

  private static int capacity(int width) {
    return (Page.SIZE - HEADER) / recordBytes(width);
  }

  private static int recordBytes(int width) {
    return AT_NUMBERS + NUMBERS * width;
  }

  private static long at(int id, int width) {
    long slot = id & ((1 << SLOT_BITS) - 1);
    return PageSlab.base(id >>> SLOT_BITS) + HEADER + slot * recordBytes(width);
  }
}
