// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.CachedRecords;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of a key range from the records of an engine. May block.
 *
 * <p>A scan also passes the events of other keys, and large values that the cache has. If these
 * outweigh the others, the cursor asks the key index for the next wanted records, and reads only
 * those, from the cache if it can. Watchers of different ranges thus do not read each other's
 * values. The search in the index may cost about as much as the scan has wasted, so a range with
 * very many keys loses little by it.
 */
@OnLane("owner")
final class StoredEvents implements EventCursor {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  // Costs, as the number of bytes that a scan reads in the same time.
  private static final int RECORD_COST = 256;
  private static final int LOOKUP_COST = 4096;
  private static final int INDEX_STEP_COST = 16;
  private static final int WASTE_MIN = 64 << 10;

  /** Before any scan, the index is tried for a range with very few keys and changes. */
  private static final int FIRST_STEPS_MAX = 4096;

  private final CachedRecords cached;
  private final StatePublisher statePublisher;
  private final RetainedHistory retained;
  private final IndexSearches searches;
  private final StorageView view;
  private final KeyRange range;
  private final long to;
  private final ArrayDeque<RevisionKey> chosen = new ArrayDeque<>();

  /** Whether the range has no events after those that were chosen. */
  private boolean isAllChosen;

  private @Nullable Cursor scan;
  private RevisionKey unread;

  /** What the scan has cost beyond looking up the wanted records. */
  private long waste;

  private long wasteMax = Scale.bytes(WASTE_MIN);

  private boolean on;
  private RevisionKey place = new RevisionKey(0, 0, false);
  private KeyValue record = new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0);
  private Bytes keyValue = Bytes.EMPTY;

  /** Opens a cursor from the record {@code from} through the revision {@code to}. */
  StoredEvents(
      StorageEngine engine,
      CachedRecords cached,
      StatePublisher statePublisher,
      RetainedHistory retained,
      IndexSearches searches,
      KeyRange range,
      RevisionKey from,
      long to) {
    this.cached = cached;
    this.statePublisher = statePublisher;
    this.retained = retained;
    this.searches = searches;
    this.view = engine.view();
    this.range = range;
    this.unread = from;
    this.to = to;
    try {
      if (!range.equals(KeyRange.ALL)) {
        choose(
            Math.min(
                Scale.count(FIRST_STEPS_MAX), (to - from.main()) / (LOOKUP_COST / RECORD_COST)));
      }
      advance();
    } catch (RuntimeException damaged) {
      // Close the view before throwing, because an open view keeps the engine from reusing space.
      close();
      throw damaged;
    }
  }

  @Override
  public boolean isOn() {
    return on;
  }

  @Override
  public void advance() {
    if (waste >= wasteMax && !choose(waste / INDEX_STEP_COST)) {
      wasteMax = 2 * waste;
    }
    on = false;
    if (!chosen.isEmpty()) {
      lookUp(chosen.remove());
    } else if (!isAllChosen) {
      scanNext();
    }
  }

  /** Returns whether the index has named the next records within this many steps. */
  private boolean choose(long stepsMax) {
    IndexSearches.Found found;
    try (StateView state = StateView.pin(statePublisher)) {
      // The index may have lost compacted records that the engine's older view still has.
      boolean isWhole = retained.oldestRevision() <= unread.main();
      found = isWhole ? searches.find(state.keys(), range, unread, to, stepsMax) : null;
    }
    if (found == null) {
      return false;
    }
    chosen.addAll(found.records());
    isAllChosen = found.isAll();
    waste = 0;
    closeScan();
    return true;
  }

  private void lookUp(RevisionKey wanted) {
    Bytes stored = wanted.tombstone() ? null : cached.findCached(wanted.main(), wanted.sub());
    if (stored != null) {
      moveTo(wanted, stored);
      return;
    }
    Bytes key = wanted.encode();
    view.get(Tables.REVISIONS, List.of(key), (_, value) -> read(key, value));
    if (!on) {
      throw new StorageException.Damaged(
          "table 'revisions' lacks change " + wanted.sub() + " of revision " + wanted.main());
    }
  }

  private void scanNext() {
    if (scan == null) {
      scan = view.scan(Tables.REVISIONS, unread.encode(), RevisionKey.firstOf(to + 1));
    }
    if (scan.next()) {
      read(scan.key(), scan.value());
      waste =
          range.contains(record.key()) && !isLargeAndCached()
              ? Math.max(0, waste - Scale.bytes(LOOKUP_COST))
              : waste + RECORD_COST + keyValue.length();
    }
  }

  /** A small record costs less in a scan than in a search of the index. */
  private boolean isLargeAndCached() {
    return keyValue.length() >= Scale.bytes(LOOKUP_COST / 2)
        && cached.isCached(place.main(), place.sub());
  }

  private void read(Bytes key, Bytes value) {
    Bytes stored = FORMAT.open(key, value);
    moveTo(RevisionKey.parse(key), stored);
  }

  private void moveTo(RevisionKey key, Bytes stored) {
    place = key;
    record = KeyValueFormat.decode(stored);
    keyValue = place.tombstone() ? EventBytes.deleted(record.key(), place.main()) : stored;
    unread = place.next();
    on = true;
  }

  private void closeScan() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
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
    closeScan();
    view.close();
  }
}
