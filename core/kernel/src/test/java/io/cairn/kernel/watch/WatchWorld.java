// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.conformancetests.forwarding.ForwardingCursor;
import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.forwarding.ForwardingView;
import io.cairn.environment.SplitMixRng;
import io.cairn.kernel.index.IndexCompaction;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.CachedRecords;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.Stores;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.virtualtime.VirtualTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a store that watches need: a real recent log, key index and engine. A plain list of
 * all events determines what each watcher should receive.
 */
final class WatchWorld implements FlushedEngine, PreviousRecords, CachedRecords {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  private static final Callers OPEN =
      new Callers(
          AccessControl.open(),
          (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS),
          () -> CompletableFuture.completedFuture(null));

  /** One change. */
  record Event(long main, int sub, boolean deletion, Bytes key, Bytes keyValue, Bytes previous) {}

  private long revision = 1;
  private int sub;
  private long compactRevision = -1;

  final VirtualTime time = new VirtualTime();
  final RecentLog recent = new RecentLog(1, 0);
  private final StateStore store = Stores.empty();
  final StatePublisher statePublisher = new StatePublisher(state(1));
  private final RevisionPins pins = new RevisionPins(statePublisher, time, Long.MAX_VALUE);
  final MemberStatus memberStatus = new MemberStatus(KernelOptions.defaults(11, 22), false);
  final WatchFacade watch;
  final List<Event> events = new ArrayList<>();

  /** How often history was read from the engine. */
  int engineReads;

  /** How many records were visited in the engine. */
  int recordsRead;

  /** The damage that was reported. */
  final List<StorageException.Damaged> damages = new ArrayList<>();

  /** Whether previous records count as being in memory. */
  boolean previousInMemory = true;

  /** The first records of revisions that count as cached. */
  final Map<Long, Bytes> cached = new HashMap<>();

  private final StorageEngine engine =
      new MemoryBackend().open(new StorageOptions(Path.of("."), Tables.ALL, 1 << 20, Path.of(".")));
  private final Map<Bytes, KeyValue> alive = new TreeMap<>();
  // The key-value of each key at every revision that changed the key. Null marks a deletion.
  private final Map<Bytes, TreeMap<Long, @Nullable Bytes>> versions = new HashMap<>();
  private final List<Mutation> unflushed = new ArrayList<>();

  WatchWorld(int fragmentBytes) {
    this(new WatchOptions(600_000, fragmentBytes, 1 << 20));
  }

  WatchWorld(WatchOptions options) {
    this(options, null, OPEN);
  }

  /** A world whose lanes are real threads. */
  WatchWorld(WatchOptions options, Scheduler lanes) {
    this(options, lanes, OPEN);
  }

  /** A world with access control. */
  WatchWorld(WatchOptions options, Callers callers) {
    this(options, null, callers);
  }

  private WatchWorld(WatchOptions options, @Nullable Scheduler lanes, Callers callers) {
    memberStatus.leadership(new Leadership(2, 22, true));
    watch =
        new WatchFacade(
            options,
            statePublisher,
            this,
            this,
            this,
            pins,
            memberStatus,
            callers,
            lanes == null ? time : lanes,
            new SplitMixRng(7));

    time.run();
  }

  private State state(long index) {
    return new State(
        revision,
        index,
        1,
        compactRevision,
        store.index().writer().publish(revision),
        recent.published(),
        store);
  }

  WatchClient client() {
    return new WatchClient(this, Caller.LOCAL);
  }

  // Changes. A revision can hold any number of changes, and several revisions can be published
  // together.

  /** Begins a revision. */
  WatchWorld revision() {
    revision++;
    sub = 0;
    return this;
  }

  /** Puts a key in the current revision. */
  WatchWorld put(String key, String value) {
    Bytes name = Bytes.utf8(key);
    KeyValue before = alive.get(name);
    KeyValue after =
        new KeyValue(
            name,
            before == null ? revision : before.createRevision(),
            revision,
            before == null ? 1 : before.version() + 1,
            Bytes.utf8(value),
            0);
    Bytes stored =
        recent.appendPut(
            name, after.createRevision(), revision, sub, after.version(), after.value(), 0);
    store.index().writer().put(name, revision, sub);
    boolean creation = after.createRevision() == revision;
    add(false, name, stored, creation ? Bytes.EMPTY : previous(name, revision));
    alive.put(name, after);
    changed(name, stored);
    return this;
  }

  /** Deletes an existing key in the current revision. */
  WatchWorld delete(String key) {
    Bytes name = Bytes.utf8(key);
    recent.appendTombstone(name, revision, sub);
    store.index().writer().tombstone(name, revision, sub);
    KeyValue deleted = new KeyValue(name, 0, revision, 0, Bytes.EMPTY, 0);
    add(true, name, KeyValueFormat.encode(deleted), previous(name, revision));
    alive.remove(name);
    changed(name, null);
    return this;
  }

  boolean has(String key) {
    return alive.containsKey(Bytes.utf8(key));
  }

  private void add(boolean deletion, Bytes key, Bytes keyValue, Bytes previous) {
    events.add(new Event(revision, sub, deletion, key, keyValue, previous));
    sub++;
  }

  private void changed(Bytes key, @Nullable Bytes stored) {
    versions.computeIfAbsent(key, name -> new TreeMap<>()).put(revision, stored);
  }

  private Bytes previous(Bytes key, long before) {
    TreeMap<Long, @Nullable Bytes> ofKey = versions.get(key);
    var entry = ofKey == null ? null : ofKey.lowerEntry(before);
    return entry == null || entry.getValue() == null ? Bytes.EMPTY : entry.getValue();
  }

  /** Publishes what was changed, and lets lanes run. */
  WatchWorld publish() {
    publishOnly();
    time.run();
    return this;
  }

  void publishOnly() {
    recent.publish();
    statePublisher.publish(state(statePublisher.state().appliedIndex() + 1));
  }

  /** Publishes, and runs {@code action} while the state is visible but the hub has not seen it. */
  void publishAround(Runnable action) {
    State before = statePublisher.state();
    recent.publish();
    State after = state(before.appliedIndex() + 1);
    statePublisher.replace(after);
    action.run();
    statePublisher.replace(before);
    statePublisher.publish(after);
  }

  /** Publishes this many revisions without events, and compacts them immediately. */
  void skipAndCompact(long revisions) {
    State now = statePublisher.state();
    long newest = now.revision() + revisions;
    statePublisher.publish(
        new State(
            newest,
            now.appliedIndex() + 1,
            now.appliedTerm(),
            newest,
            now.index(),
            now.recent(),
            now.store()));
  }

  /** Writes and publishes a revision with one put. */
  long putNow(String key, String value) {
    revision().put(key, value).publish();
    return revision;
  }

  /** Writes and publishes a revision with one deletion. */
  long deleteNow(String key) {
    revision().delete(key).publish();
    return revision;
  }

  long present() {
    return statePublisher.state().revision();
  }

  long compactRevision() {
    return compactRevision;
  }

  /** Writes everything published to the engine, so that the recent log may drop it. */
  void writeOut() {
    RecentCursor records = recent.published().fromPosition(recent.flushedPosition());
    while (records.next()) {
      Bytes key = RevisionKey.encode(records.main(), records.sub(), records.isTombstone());
      unflushed.add(new Mutation.Put(Tables.REVISIONS, key, FORMAT.seal(key, records.stored())));
    }
    engine.commit(unflushed);
    unflushed.clear();
    recent.flushed(recent.published().end());
  }

  /** Evicts as much as possible from the recent log. The array that is being written remains. */
  void forget() {
    String filler = "x".repeat(1_200_000);
    revision().put("~filler", filler).publish();
    revision().put("~filler", filler).publish();
    writeOut();
    publish();
  }

  /** Raises the compact revision, and frees the records below it as the real store does. */
  void compact(long to) {
    compactRevision = to;
    publish();
    while (pins.freeable(to, false) < to) { // No client reads meanwhile.
      time.passMillis(1000);
    }
    writeOut();
    Set<Bytes> seen = new LinkedHashSet<>();
    List<Mutation> freed = new ArrayList<>();
    for (Event event : events.reversed()) {
      if (event.main <= to) {
        boolean newest = seen.add(event.key);
        boolean kept = newest && (!event.deletion || event.main == to);
        if (!kept) {
          freed.add(
              new Mutation.Delete(
                  Tables.REVISIONS, RevisionKey.encode(event.main, event.sub, event.deletion)));
        }
      }
    }
    engine.commit(freed);
    IndexCompaction trimming = store.index().writer().compaction(to);
    while (trimming.step(100, (_, _, _) -> {})) {}
    statePublisher.replace(state(statePublisher.state().appliedIndex()));
  }

  @Override
  public @Nullable Bytes before(Bytes key, long before, boolean mayBlock) {
    if (before - 1 < compactRevision) {
      return Bytes.EMPTY;
    }
    Bytes found = previous(key, before);
    return found.isEmpty() || previousInMemory || mayBlock ? found : null;
  }

  @Override
  public @Nullable Bytes findCached(long main, int sub) {
    return sub == 0 ? cached.get(main) : null;
  }

  @Override
  public boolean isCached(long main, int sub) {
    return findCached(main, sub) != null;
  }

  @Override
  public CompletableFuture<Void> flush() {
    throw new AssertionError("watches do not flush");
  }

  @Override
  public StorageEngine engine() {
    engineReads++;
    return new CountingEngine();
  }

  private final class CountingEngine implements ForwardingEngine {
    @Override
    public StorageEngine delegate() {
      return engine;
    }

    @Override
    public StorageView view() {
      return new CountingView(engine.view());
    }
  }

  private final class CountingView implements ForwardingView {
    private final StorageView view;

    CountingView(StorageView view) {
      this.view = view;
    }

    @Override
    public StorageView delegate() {
      return view;
    }

    @Override
    public void get(Table table, List<Bytes> keys, StorageView.Found found) {
      recordsRead += keys.size();
      view.get(table, keys, found);
    }

    @Override
    public Cursor scan(Table table, Bytes from, Bytes to) {
      return new CountingCursor(view.scan(table, from, to));
    }
  }

  private final class CountingCursor implements ForwardingCursor {
    private final Cursor cursor;

    CountingCursor(Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public Cursor delegate() {
      return cursor;
    }

    @Override
    public boolean next() {
      recordsRead++;
      return cursor.next();
    }
  }

  @Override
  public long durableIndex() {
    throw new AssertionError("watches know nothing of durability");
  }

  @Override
  public void damaged(StorageException.Damaged damage) {
    damages.add(damage);
  }

  /** Damages the records of a revision in the engine. */
  void damage(long main) {
    engine.commit(
        List.of(
            new Mutation.Put(
                Tables.REVISIONS, RevisionKey.encode(main, 0, false), Bytes.utf8("damaged"))));
  }
}
