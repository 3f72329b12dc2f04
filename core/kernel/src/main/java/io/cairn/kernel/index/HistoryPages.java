// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the older records of each key as a linked chain, ordered from newest to oldest. The key's
 * row in the index points to the head of the chain.
 *
 * <p>New records are appended to the current page, regardless of their key. A record is never
 * modified, so a compaction shortens a chain by copying the records that remain. A page consists of
 * 20-byte slots. It counts the slots in use, and is freed when the count reaches zero.
 *
 * <p>Most records take one slot, and have only the link to the next older record. Three kinds of
 * records are <em>waypoints</em>: every sixteenth version of a key, deletions, and records whose
 * numbers do not fit into one slot. A waypoint takes two slots, or three if a number needs more
 * than 32 bits.
 *
 * <p>A waypoint also links to the next older waypoint, its parent, and has a jump link to a much
 * older waypoint. So the record of a given revision is found in logarithmically many steps even if
 * a key was changed a million times. The jumps of a chain form the skew-binary numbers that E. W.
 * Myers describes in "An applicative random-access stack". A new waypoint's jump is chosen by
 * following two jumps from its parent. If both have the same level, the new jump spans both and is
 * one level higher. Otherwise the new jump leads to the parent.
 */
final class HistoryPages {
  /** The number of bits in a record id that select the slot within a page. */
  static final int SLOT_BITS = 8;

  private static final int SLOT_BYTES = 20;
  private static final int SLOTS = Page.SIZE / SLOT_BYTES;
  private static final int VERSIONS_PER_WAYPOINT = 16;

  // The first slot of a page holds the number of slots in use.
  private static final int AT_USED = 0;

  // The byte offsets of the fields in a record's first slot.
  private static final int AT_LINK = 0;
  private static final int AT_MAIN = 4;
  private static final int AT_CREATE = 8;
  private static final int AT_PACKED = 12;
  private static final int AT_SIZE = 16;

  // The byte offsets of the fields in a waypoint's second slot.
  private static final int AT_VERSION = 20;
  private static final int AT_SUB = 24;
  private static final int AT_PARENT = 28;
  private static final int AT_JUMP = 32;

  // The byte offsets of the fields in a waypoint's third slot, which holds the upper 32 bits of the
  // revisions, the version and the size.
  private static final int AT_MAIN_HIGH = 40;
  private static final int AT_CREATE_HIGH = 44;
  private static final int AT_VERSION_HIGH = 48;
  private static final int AT_SIZE_HIGH = 52;

  // The packed word consists of the record's slot count (2 bits), a small field (8 bits) and a
  // large field (22 bits). In a plain record, the two fields hold the sub revision and the version.
  // In a waypoint, they hold the jump level and the chain length.
  private static final int SMALL_MAX = (1 << 8) - 1;
  private static final int LARGE_BITS = 22;
  private static final int LARGE_MAX = (1 << LARGE_BITS) - 1;
  private static final int SLOTS_SHIFT = 30;

  private static final int PLAIN = 1;
  private static final int WAYPOINT = 2;
  private static final int WIDE = 3;

  private final PageSlab slab;
  private final IntConsumer discard;
  private int filling;
  private int filled;

  /** Creates the history pages. Pages that are no longer used are passed to {@code discard}. */
  HistoryPages(PageSlab slab, IntConsumer discard) {
    this.slab = slab;
    this.discard = discard;
  }

  /**
   * Adds a record to the front of a chain, and returns the new record's id. {@code link} is the id
   * of the chain's current head, or 0 if the chain is empty. {@code size} is a {@link RecordSize}.
   */
  int push(long create, long main, long version, int sub, long size, int link) {
    int slots = slotsFor(create, main, version, sub, size);
    int id = allocate(slots);
    set(id, AT_LINK, link);
    set(id, AT_MAIN, (int) main);
    set(id, AT_CREATE, (int) create);
    set(id, AT_SIZE, (int) size);
    if (slots == PLAIN) {
      set(id, AT_PACKED, pack(PLAIN, sub, (int) version));
      return id;
    }
    set(id, AT_VERSION, (int) version);
    set(id, AT_SUB, sub);
    connectWaypoint(id, slots, link);
    if (slots == WIDE) {
      set(id, AT_MAIN_HIGH, (int) (main >>> Integer.SIZE));
      set(id, AT_CREATE_HIGH, (int) (create >>> Integer.SIZE));
      set(id, AT_VERSION_HIGH, (int) (version >>> Integer.SIZE));
      set(id, AT_SIZE_HIGH, (int) (size >>> Integer.SIZE));
    }
    return id;
  }

  /**
   * Copies record {@code id} to the front of the chain that starts at {@code link}. Returns the id
   * of the copy, which is the new head of the chain.
   */
  int pushCopy(int id, int link) {
    return push(
        create(slab, id), main(slab, id), version(slab, id), sub(slab, id), size(slab, id), link);
  }

  private static int slotsFor(long create, long main, long version, int sub, long size) {
    if ((create | main | version | size) >>> Integer.SIZE != 0) {
      return WIDE;
    }
    boolean fits = version <= LARGE_MAX && sub <= SMALL_MAX;
    return fits && version % VERSIONS_PER_WAYPOINT != 0 ? PLAIN : WAYPOINT;
  }

  private void connectWaypoint(int id, int slots, int link) {
    int parent = link;
    int length = 1;
    while (parent != 0 && slots(slab, parent) == PLAIN) {
      parent = link(slab, parent);
      length++;
    }
    int jump = parent;
    int level = 0;
    if (parent != 0) {
      length += large(slab, parent);
      int near = get(slab, parent, AT_JUMP);
      if (near != 0 && small(slab, parent) == small(slab, near)) {
        jump = get(slab, near, AT_JUMP);
        level = small(slab, parent) + 1;
      }
    }
    set(id, AT_PARENT, parent);
    set(id, AT_JUMP, jump);
    set(id, AT_PACKED, pack(slots, level, Math.min(length, LARGE_MAX)));
  }

  private int allocate(int slots) {
    if (filling == 0 || filled + slots > SLOTS) {
      seal();
      filling = slab.allocate();
      filled = 1;
      setUsed(filling, 0);
    }
    setUsed(filling, used(slab, filling) + slots);
    int id = filling << SLOT_BITS | filled;
    filled += slots;
    return id;
  }

  /**
   * Closes the current page, so that the next record starts a new page. The current page is freed
   * if none of its records is in use.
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

  /** Releases the slots of a record that the newest tree no longer uses. */
  void release(int id) {
    int page = id >>> SLOT_BITS;
    int used = used(slab, page) - slots(slab, id);
    InvariantViolation.check(used >= 0, "a history record is released only once");
    setUsed(page, used);
    if (used == 0 && page != filling) {
      discard.accept(page);
    }
  }

  /** Whether the record is on a mostly unused page. */
  boolean isSparse(int id) {
    int page = id >>> SLOT_BITS;
    return page != filling && used(slab, page) < SLOTS / 4;
  }

  /**
   * Searches a key's history chain for the record that was current at {@code revision}. Returns
   * null if the key did not exist then.
   */
  static @Nullable KeyRecord find(PageSlab slab, int chain, long revision) {
    int id = seek(slab, chain, revision);
    return id == 0 || version(slab, id) == 0 ? null : record(slab, id);
  }

  /**
   * Returns the newest record in the chain whose main revision is at most {@code revision}, or 0 if
   * there is none.
   */
  static int seek(PageSlab slab, int chain, long revision) {
    int id = chain;
    while (isNewer(slab, id, revision)) {
      id = towards(slab, id, revision);
    }
    return id;
  }

  /**
   * Returns the next record to visit in a search for {@code revision}. It follows the link that
   * skips the most records without passing that revision.
   */
  private static int towards(PageSlab slab, int id, long revision) {
    if (slots(slab, id) != PLAIN) {
      int jump = get(slab, id, AT_JUMP);
      if (isNewer(slab, jump, revision)) {
        return jump;
      }
      int parent = get(slab, id, AT_PARENT);
      if (isNewer(slab, parent, revision)) {
        return parent;
      }
    }
    return link(slab, id);
  }

  private static boolean isNewer(PageSlab slab, int id, long revision) {
    return id != 0 && main(slab, id) > revision;
  }

  /**
   * Whether a chain has more than the given number of records. If that number exceeds about four
   * million, four million is used instead.
   */
  static boolean isLongerThan(PageSlab slab, int chain, int records) {
    int length = 0;
    int id = chain;
    for (; id != 0 && slots(slab, id) == PLAIN; id = link(slab, id)) {
      length++;
    }
    return length + (id == 0 ? 0 : large(slab, id)) > Math.min(records, LARGE_MAX - 1);
  }

  static KeyRecord record(PageSlab slab, int id) {
    return new KeyRecord(create(slab, id), main(slab, id), sub(slab, id), version(slab, id));
  }

  static long main(PageSlab slab, int id) {
    return number(slab, id, AT_MAIN, AT_MAIN_HIGH);
  }

  static long create(PageSlab slab, int id) {
    return number(slab, id, AT_CREATE, AT_CREATE_HIGH);
  }

  static long version(PageSlab slab, int id) {
    return slots(slab, id) == PLAIN
        ? large(slab, id)
        : number(slab, id, AT_VERSION, AT_VERSION_HIGH);
  }

  /** The {@link RecordSize} of a record. */
  static long size(PageSlab slab, int id) {
    return number(slab, id, AT_SIZE, AT_SIZE_HIGH);
  }

  static int sub(PageSlab slab, int id) {
    return slots(slab, id) == PLAIN ? small(slab, id) : get(slab, id, AT_SUB);
  }

  /** Returns the id of the next older record, or 0 at the end of the chain. */
  static int link(PageSlab slab, int id) {
    return get(slab, id, AT_LINK);
  }

  /** The number of slots that a record takes. */
  static int slots(PageSlab slab, int id) {
    return get(slab, id, AT_PACKED) >>> SLOTS_SHIFT;
  }

  /** Returns the number of used slots in a page. */
  static int used(PageSlab slab, int page) {
    return get(slab, page << SLOT_BITS, AT_USED);
  }

  private void setUsed(int page, int used) {
    set(page << SLOT_BITS, AT_USED, used);
  }

  private static int pack(int slots, int small, int large) {
    return slots << SLOTS_SHIFT | small << LARGE_BITS | large;
  }

  private static int small(PageSlab slab, int id) {
    return (get(slab, id, AT_PACKED) >>> LARGE_BITS) & SMALL_MAX;
  }

  private static int large(PageSlab slab, int id) {
    return get(slab, id, AT_PACKED) & LARGE_MAX;
  }

  private static long number(PageSlab slab, int id, int atLow, int atHigh) {
    long low = Integer.toUnsignedLong(get(slab, id, atLow));
    return slots(slab, id) == WIDE ? (long) get(slab, id, atHigh) << Integer.SIZE | low : low;
  }

  private static int get(PageSlab slab, int id, int offset) {
    return slab.memory(id >>> SLOT_BITS).getInt(at(id) + offset);
  }

  private void set(int id, int offset, int value) {
    slab.memory(id >>> SLOT_BITS).setInt(at(id) + offset, value);
  }

  private static long at(int id) {
    return PageSlab.base(id >>> SLOT_BITS) + (long) (id & ((1 << SLOT_BITS) - 1)) * SLOT_BYTES;
  }
}
