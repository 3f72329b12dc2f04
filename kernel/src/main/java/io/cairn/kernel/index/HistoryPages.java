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
 */
final class HistoryPages {

  private static final int RECORD = 48;
  private static final int AT_MAIN = 0;
  private static final int AT_CREATE = 8;
  private static final int AT_VERSION = 16;
  private static final int AT_JUMP_MAIN = 24;
  private static final int AT_SUB = 32;
  private static final int AT_LINK = 36;
  private static final int AT_JUMP = 40;
  private static final int AT_SPAN = 44;

  private static final int SLOT_BITS = 7;
  private static final int PER_PAGE = (Page.SIZE - 8) / RECORD;
  private static final int AT_USED = PER_PAGE * RECORD;

  private final PageSlab slab;
  private final IntConsumer discard;
  private int filling;
  private int filled = PER_PAGE;

  /** Frees pages by passing them to {@code discard}. */
  HistoryPages(PageSlab slab, IntConsumer discard) {
    this.slab = slab;
    this.discard = discard;
  }

  /** Puts a record on top of the chain {@code link} (0: an empty one) and returns the new chain. */
  int push(long create, long main, long version, int sub, int link) {
    if (filled == PER_PAGE) {
      turnPage();
    }
    PageMemory s = slab.memory(filling);
    long b = PageSlab.base(filling);
    long at = b + (long) filled * RECORD;
    s.setLong(at + AT_MAIN, main);
    s.setLong(at + AT_CREATE, create);
    s.setLong(at + AT_VERSION, version);
    s.setInt(at + AT_SUB, sub);
    s.setInt(at + AT_LINK, link);
    setJump(s, at, link);
    s.setShort(b + AT_USED, (short) (s.getShort(b + AT_USED) + 1));
    return filling << SLOT_BITS | filled++;
  }

  private void setJump(PageMemory s, long at, int link) {
    int jump = link;
    int span = 1;
    if (link != 0) {
      int near = jump(slab, link);
      if (near != 0 && span(slab, link) == span(slab, near)) {
        jump = jump(slab, near);
        span = 1 + 2 * span(slab, link);
      }
    }
    s.setInt(at + AT_JUMP, jump);
    s.setInt(at + AT_SPAN, span);
    s.setLong(at + AT_JUMP_MAIN, jump == 0 ? 0 : main(slab, jump));
  }

  private void turnPage() {
    seal();
    filling = slab.allocate();
    filled = 0;
    slab.memory(filling).setLong(PageSlab.base(filling) + AT_USED, 0);
  }

  /**
   * Starts a new page with the next record; the current one is freed if none of its records is in
   * use.
   */
  void seal() {
    int sealed = filling;
    filling = 0;
    filled = PER_PAGE;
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
    return page != filling && used(slab, page) < PER_PAGE / 4;
  }

  /** The record of a chain that was current at {@code revision}; null if the key was absent. */
  static @Nullable KeyRecord find(PageSlab slab, int chain, long revision) {
    int id = seek(slab, chain, revision);
    return id == 0 || version(slab, id) == 0 ? null : record(slab, id);
  }

  /** The newest record of a chain with a main revision of at most {@code revision}, 0 if none. */
  static int seek(PageSlab slab, int chain, long revision) {
    int id = chain;
    while (id != 0) {
      PageMemory s = slab.memory(id >>> SLOT_BITS);
      long at = at(id);
      if (s.getLong(at + AT_MAIN) <= revision) {
        return id;
      }
      id =
          s.getLong(at + AT_JUMP_MAIN) > revision ? s.getInt(at + AT_JUMP) : s.getInt(at + AT_LINK);
    }
    return 0;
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
    PageMemory s = slab.memory(id >>> SLOT_BITS);
    long at = at(id);
    return new KeyRecord(
        s.getLong(at + AT_CREATE),
        s.getLong(at + AT_MAIN),
        s.getInt(at + AT_SUB),
        s.getLong(at + AT_VERSION));
  }

  static long main(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getLong(at(id) + AT_MAIN);
  }

  static long create(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getLong(at(id) + AT_CREATE);
  }

  static long version(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getLong(at(id) + AT_VERSION);
  }

  static int sub(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getInt(at(id) + AT_SUB);
  }

  /** The next older record, 0 at the end. */
  static int link(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getInt(at(id) + AT_LINK);
  }

  private static int jump(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getInt(at(id) + AT_JUMP);
  }

  private static int span(PageSlab slab, int id) {
    return slab.memory(id >>> SLOT_BITS).getInt(at(id) + AT_SPAN);
  }

  static int used(PageSlab slab, int page) {
    return slab.memory(page).getShort(PageSlab.base(page) + AT_USED) & 0xffff;
  }

  private static long at(int id) {
    return PageSlab.base(id >>> SLOT_BITS) + (long) (id & ((1 << SLOT_BITS) - 1)) * RECORD;
  }
}
