// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import static io.cairn.consensusraft.core.CoreStates.votersOf;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/**
 * Applies random operations to a log and tracks the expected content. The log must contain
 * everything up to the last completed sync, and only data that was appended.
 */
final class LogScript {
  static final WalIdentity IDENTITY = new WalIdentity(1, 2, 3);
  static final WalOptions OPTIONS = new WalOptions("wal", 8192, 2);
  static final Configuration MEMBERS = votersOf(2, 5);

  /** The content of a log. */
  static final class Model {
    final TreeMap<Long, Entry> entries = new TreeMap<>();
    HardState hardState = HardState.INITIAL;
    long base;

    Model copy() {
      Model copy = new Model();
      copy.entries.putAll(entries);
      copy.hardState = hardState;
      copy.base = base;
      return copy;
    }

    long last() {
      return entries.isEmpty() ? base : entries.lastKey();
    }

    void append(Persist persist) {
      SnapshotPoint snapshot = persist.snapshot();
      if (snapshot != null) {
        entries.clear();
        base = snapshot.index();
      }
      for (Entry entry : persist.entries()) {
        entries.tailMap(entry.index(), true).clear();
        entries.put(entry.index(), entry);
      }
      hardState = persist.hardState();
    }
  }

  private final Random dice;
  private final VirtualDisk disk;
  private final ManualLane background = new ManualLane();
  private Wal wal;
  private long token;

  /** An overlapping sync, and the state that it makes durable. */
  private record InFlight(PendingSync sync, Model covered) {}

  private final TreeMap<Integer, InFlight> inFlight = new TreeMap<>();

  /** The states that a crash may leave: the state at the last sync and every later state. */
  final List<Model> possible = new ArrayList<>();

  /** The entries that a persist has declared to be committed. */
  private final TreeMap<Long, Entry> committed = new TreeMap<>();

  LogScript(Random dice, VirtualDisk disk) throws IOException {
    this.dice = dice;
    this.disk = disk;
    this.possible.add(new Model());
    this.wal = open();
  }

  Wal wal() {
    return wal;
  }

  private Wal open() throws IOException {
    background.clear();
    inFlight.clear();
    return Wal.open(disk, OPTIONS, IDENTITY, background, VirtualLog.SILENT, 0);
  }

  /** Opens the log again after a crash, and checks its content. */
  void reopen() throws IOException {
    wal = open();
    Model found = found(wal.recovered());
    Model state = null;
    for (Model model : possible) {
      // Entries below the compacted index are gone, whole batches at a time; the rest must be
      // equal.
      TreeMap<Long, Entry> kept = new TreeMap<>(model.entries.tailMap(found.base, false));
      if (kept.equals(found.entries)
          && model.base <= found.base
          && model.hardState.term() == found.hardState.term()
          && model.hardState.vote() == found.hardState.vote()) {
        state = model;
      }
    }
    if (state == null) {
      throw new AssertionError(
          "found "
              + describe(found)
              + ", possible "
              + possible.stream().map(this::describe).toList());
    }
    checkCommitted(found);
    possible.clear();
    Model next = state.copy();
    HardState kept = found.hardState;
    // A crash may lose committed entries even though an earlier, surviving batch holds their commit
    // index.
    next.hardState = new HardState(kept.term(), kept.vote(), Math.min(kept.commit(), next.last()));
    possible.add(next);
  }

  /** Entries up to the recovered commit index will be applied. */
  private void checkCommitted(Model found) {
    long commit = found.hardState.commit();
    for (Entry entry : found.entries.headMap(commit, true).values()) {
      if (!entry.equals(committed.get(entry.index()))) {
        throw new AssertionError("entry " + entry + " passes for committed in " + describe(found));
      }
    }
  }

  static Model found(RecoveredLog recovered) {
    Model found = new Model();
    found.base = recovered.cutIndex();
    found.hardState = recovered.hardState();
    for (Entry entry : recovered.entries()) {
      if (entry.index() > found.base) {
        found.entries.put(entry.index(), entry);
      }
    }
    return found;
  }

  private String describe(Model model) {
    return model.base
        + "<"
        + model.entries.values().stream().map(e -> e.index() + ":" + e.term()).toList()
        + model.hardState;
  }

  Model latest() {
    return possible.getLast();
  }

  /** Performs one random operation. */
  void anything() throws IOException {
    switch (dice.nextInt(18)) {
      case 0, 1, 2, 3, 4 -> {
        append();
        sync();
      }
      case 5 -> append();
      case 6 -> sync();
      case 7 -> {
        // Sealing syncs the buffer first.
        sync();
        wal.seal(latest().hardState.commit());
      }
      case 8 -> background.runAll();
      case 9 -> cut();
      case 10 -> readBack();
      case 11, 12, 13, 14, 15, 16 -> overlap(dice.nextInt(Wal.SYNCS_MAX / 2));
      default -> {
        if (dice.nextInt(4) == 0) {
          installSnapshot();
        }
      }
    }
  }

  private void append() throws IOException {
    Model before = latest();
    HardState state = before.hardState;
    long from = before.last() + 1;

    long term = Math.max(committedTerm(), state.term());
    if (dice.nextInt(5) == 0) {
      term++;
      if (before.last() > before.base && dice.nextBoolean()) {
        from = Math.max(before.base + 1, before.last() - dice.nextInt(4));
        // Committed entries are never replaced, and compacted ones are committed.
        from = Math.max(from, Math.max(wal.cutIndex(), state.commit()) + 1);
      }
    }
    // Other members keep the committed entries that a crash has taken, and a leader sends them
    // again.
    for (Entry entry : committed.tailMap(Math.max(before.base, wal.cutIndex()), false).values()) {
      if (!entry.equals(before.entries.get(entry.index()))) {
        from = entry.index();
        break;
      }
      from = Math.max(from, entry.index() + 1);
    }
    if (from > before.last() + 1 || committed.tailMap(from).size() <= committedIndex() - from) {
      installSnapshot(); // The crash has also taken a snapshot.
      return;
    }
    long truncateFrom = from <= before.last() ? from : 0;
    HardState next = new HardState(term, dice.nextInt(3), state.commit());
    next = term == state.term() ? new HardState(term, state.vote(), state.commit()) : next;
    List<Entry> entries = new ArrayList<>();
    for (int i = dice.nextInt(4); i >= 0; i--) {
      byte[] payload = new byte[dice.nextInt(dice.nextInt(10) == 0 ? 3000 : 200)];
      dice.nextBytes(payload);
      entries.add(
          committed.getOrDefault(from, Entry.of(from, term, EntryKind.COMMAND, Bytes.of(payload))));
      from++;
    }
    long uncommitted = Math.max(0, from - 1 - state.commit());
    long commit = state.commit() + dice.nextInt((int) uncommitted + 1);
    next = new HardState(next.term(), next.vote(), commit);
    Persist persist = new Persist(++token, next, null, truncateFrom, entries);
    Model after = latest().copy();
    after.append(persist);
    committed.putAll(after.entries.headMap(commit, true));
    append(persist);
  }

  /**
   * Installs a snapshot from a later leader. The snapshot may end before this log does, in which
   * case the entries after the snapshot are discarded.
   */
  private void installSnapshot() throws IOException {
    Model before = latest();
    long committedBefore =
        Math.max(committedIndex(), Math.max(wal.cutIndex(), before.hardState.commit()));
    long index = Math.max(committedBefore + 1, before.last() - 3 + dice.nextInt(9));
    HardState later =
        new HardState(Math.max(committedTerm(), before.hardState.term()) + 1, 0, index);
    SnapshotPoint point = new SnapshotPoint(index, later.term(), MEMBERS);
    append(new Persist(++token, later, point, 0, List.of()));
    if (dice.nextBoolean()) {
      sync();
    }
  }

  private long committedIndex() {
    return committed.isEmpty() ? 0 : committed.lastKey();
  }

  private long committedTerm() {
    return committed.values().stream().mapToLong(Entry::term).max().orElse(1);
  }

  private void append(Persist persist) throws IOException {
    // A persist may span several batches, and a crash may occur between them. The hard state is
    // written first, then the snapshot, then the entries. Any prefix may survive.
    Model model = latest().copy();
    model.append(new Persist(0, persist.hardState(), null, 0, List.of()));
    possible.add(model);
    if (persist.snapshot() != null) {
      model = latest().copy();
      model.append(new Persist(0, persist.hardState(), persist.snapshot(), 0, List.of()));
      possible.add(model);
    }
    for (int i = 1; i <= persist.entries().size(); i++) {
      model = latest().copy();
      model.append(
          new Persist(0, persist.hardState(), null, 0, persist.entries().subList(i - 1, i)));
      possible.add(model);
    }
    wal.append(persist);
  }

  private void sync() throws IOException {
    wal.sync();
    Model durable = latest();
    possible.clear();
    possible.add(durable);
  }

  /** Starts a sync in {@code slot}, or completes the sync that is in flight in that slot. */
  private void overlap(int slot) throws IOException {
    InFlight running = inFlight.remove(slot);
    if (running == null) {
      append();
      inFlight.put(slot, new InFlight(wal.beginSync(slot), latest()));
    } else {
      running.sync().run();
      wal.synced(running.sync());
      possible.subList(0, Math.max(0, possible.indexOf(running.covered()))).clear();
    }
  }

  private void cut() throws IOException {
    Model model = latest();
    if (model.last() > model.base) {
      long index = model.base + 1 + dice.nextInt((int) (model.last() - model.base));
      long before = wal.cutIndex();
      long cut = wal.cut(index, MEMBERS);
      if (cut > Math.max(before, index)) {
        throw new AssertionError("cut at " + cut + " instead of at most " + index);
      }
    }
  }

  private void readBack() throws IOException {
    long first = wal.cutIndex() + 1;
    Model model = latest();
    if (model.last() < first || model.entries.isEmpty()) {
      return;
    }
    long from = first + dice.nextInt((int) (model.last() - first) + 1);
    List<Entry> read = wal.read(from, dice.nextInt(2000));
    if (read.isEmpty()) {
      throw new AssertionError("nothing read at " + from);
    }
    for (Entry entry : read) {
      if (!entry.equals(model.entries.get(from++))) {
        throw new AssertionError("read " + entry + ", appended " + model.entries.get(from - 1));
      }
    }
  }
}
