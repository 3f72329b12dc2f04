// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Walks over the records of a {@link RecentView} in revision order. A new cursor is positioned
 * before the first record.
 */
@OnLane("owner")
public final class RecentCursor {

  private final RecentView view;
  private int chunk;
  private int number;
  private long main;
  private int sub;

  RecentCursor(RecentView view, int chunk, int number) {
    this.view = view;
    this.chunk = chunk;
    this.number = number - 1;
    if (chunk < view.chunkCount()) {
      locate();
    }
  }

  /**
   * Initializes {@code main} and {@code sub} for the cursor's starting position, which is one
   * record before the first record to return.
   */
  private void locate() {
    RecentChunk c = view.chunk(chunk);
    main = c.firstMain;
    sub = c.firstSub - 1;
    if (number < 0) {
      return;
    }
    // Find the record's revision by binary search over the chunk's revisions.
    long low = c.firstMain;
    long high = view.lastMainOf(chunk);
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (view.firstOf(chunk, middle) <= number) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    main = low;
    sub = number - view.firstOf(chunk, low) + (low == c.firstMain ? c.firstSub : 0);
  }

  /** Advances to the next record. Returns false at the end of the view. */
  public boolean next() {
    while (chunk < view.chunkCount()) {
      RecentChunk c = view.chunk(chunk);
      if (number + 1 < view.records(chunk)) {
        number++;
        if (number == 0) {
          main = c.firstMain;
          sub = c.firstSub;
        } else if (main < view.lastMainOf(chunk) && view.firstOf(chunk, main + 1) == number) {
          main++;
          sub = 0;
        } else {
          sub++;
        }
        return true;
      }
      if (chunk + 1 == view.chunkCount()) {
        return false;
      }
      chunk++;
      number = -1;
    }
    return false;
  }

  /** The record's revision. */
  public long main() {
    return main;
  }

  /** The record's position within its revision. */
  public int sub() {
    return sub;
  }

  /** Whether the record is a deletion. */
  public boolean isTombstone() {
    return view.isTombstone(chunk, number);
  }

  /** Whether the record is a put that created its key. */
  public boolean isCreation() {
    return view.isCreation(chunk, number);
  }

  /** Returns the current record's key. */
  public Bytes key() {
    return view.key(chunk, number);
  }

  /** The record as it is stored and hashed. */
  public Bytes stored() {
    return view.stored(chunk, number);
  }

  /**
   * Returns the key-value as it appears in the current record's watch event. For a deletion it
   * contains the key and the modification revision.
   */
  public Bytes eventKeyValue() {
    return view.eventKv(chunk, number);
  }

  /** Returns the current record, encoded as a single watch event. */
  public Bytes event() {
    return view.frame(chunk, number);
  }

  /** Returns the position in the recent log just after the current record. */
  public long end() {
    Bytes event = event();
    return view.chunk(chunk).startPosition + event.offset() + event.length();
  }
}
