// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;

/** Reads events from the records of an engine. May block. */
@OnLane("owner")
final class StoredEvents implements EventCursor {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  private final StorageView view;
  private Cursor records;

  /**
   * The revisions to read; empty if the cursor reads a contiguous range instead. The field {@code
   * begun} is the index of the next revision in this array.
   */
  private final long[] chosen;

  private int begun;
  private boolean on;
  private RevisionKey place = new RevisionKey(0, 0, false);
  private KeyValue record = new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0);
  private Bytes keyValue = Bytes.EMPTY;

  /**
   * Opens a cursor over the events of the revisions {@code from} to {@code to}, both inclusive. The
   * cursor starts in revision {@code from}, after skipping {@code fromSub} changes.
   */
  StoredEvents(StorageEngine engine, long from, int fromSub, long to) {
    this.view = engine.view();
    this.records = scan(from, fromSub, to);
    this.chosen = new long[0];
    goToFirst();
  }

  /**
   * Opens a cursor over the events of {@code revisions}, which must be nonempty and ascending. The
   * cursor starts in the first revision, after skipping {@code fromSub} changes.
   */
  StoredEvents(StorageEngine engine, long[] revisions, int fromSub) {
    this.view = engine.view();
    this.records = scan(revisions[0], fromSub, revisions[0]);
    this.chosen = revisions;
    this.begun = 1;
    goToFirst();
  }

  private void goToFirst() {
    try {
      advance();
    } catch (RuntimeException damaged) {
      // Close the view before throwing, because an open view keeps the engine from reusing space.
      close();
      throw damaged;
    }
  }

  private Cursor scan(long from, int fromSub, long to) {
    return view.scan(
        Tables.REVISIONS, RevisionKey.encode(from, fromSub, false), RevisionKey.firstOf(to + 1));
  }

  @Override
  public boolean isOn() {
    return on;
  }

  @Override
  public void advance() {
    on = records.next();
    while (!on && begun < chosen.length) {
      records.close();
      records = scan(chosen[begun], 0, chosen[begun]);
      begun++;
      on = records.next();
    }
    if (!on) {
      return;
    }
    Bytes key = records.key();
    Bytes stored = FORMAT.open(key, records.value());
    place = RevisionKey.parse(key);
    record = KeyValueFormat.decode(stored);
    keyValue = place.tombstone() ? EventBytes.deleted(record.key(), place.main()) : stored;
  }

  @Override
  public long main() {
    return place.main();
  }

  @Override
  public int sub() {
    return place.sub();
  }

  @Override
  public boolean isDeletion() {
    return place.tombstone();
  }

  @Override
  public boolean isCreation() {
    return !place.tombstone() && record.createRevision() == record.modRevision();
  }

  @Override
  public Bytes key() {
    return record.key();
  }

  @Override
  public Bytes keyValue() {
    return keyValue;
  }

  @Override
  public Bytes event() {
    return EventBytes.event(isDeletion(), keyValue, Bytes.EMPTY);
  }

  @Override
  public void close() {
    records.close();
    view.close();
  }
}
