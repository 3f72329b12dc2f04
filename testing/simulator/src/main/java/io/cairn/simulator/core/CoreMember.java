// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.Outgoing;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.consensusraft.core.Settings;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Raft core with the simplest possible disk and state machine. Entries are written and applied
 * immediately, unless the test holds them back.
 */
final class CoreMember {
  final long id;
  final long incarnation;
  private final Settings settings;
  private final Configuration founders;
  private final CoreCluster cluster;

  // These fields survive a crash.
  HardState diskState = HardState.INITIAL;
  final TreeMap<Long, Entry> diskLog = new TreeMap<>();
  long diskCut;
  long diskCutTerm;
  SnapshotPoint engine;

  // These fields do not survive a crash.
  @Nullable RaftCore core;
  final Deque<Persist> pending = new ArrayDeque<>();
  private final Deque<Outgoing> waiting = new ArrayDeque<>();
  private final Deque<Entry> unapplied = new ArrayDeque<>();
  private long durableToken;
  SnapshotPoint state;
  long commit;
  long term;

  boolean holdPersist;
  boolean holdApply;
  final List<String> reads = new ArrayList<>();
  final List<String> dropped = new ArrayList<>();

  CoreMember(
      long id, long incarnation, Settings settings, Configuration founders, CoreCluster cluster) {
    this.id = id;
    this.incarnation = incarnation;
    this.settings = settings;
    this.founders = founders;
    this.cluster = cluster;
    this.engine = new SnapshotPoint(0, 0, founders);
    this.state = engine;
  }

  /** Returns an independent copy of this member that belongs to the cluster {@code other}. */
  CoreMember copy(CoreCluster other, Rng rng) {
    CoreMember copy = new CoreMember(id, incarnation, settings, founders, other);
    copy.diskState = diskState;
    copy.diskLog.putAll(diskLog);
    copy.diskCut = diskCut;
    copy.diskCutTerm = diskCutTerm;
    copy.engine = engine;
    copy.core = core == null ? null : core.copy(rng);
    copy.pending.addAll(pending);
    copy.waiting.addAll(waiting);
    copy.unapplied.addAll(unapplied);
    copy.durableToken = durableToken;
    copy.state = state;
    copy.commit = commit;
    copy.term = term;
    copy.holdPersist = holdPersist;
    copy.holdApply = holdApply;
    copy.reads.addAll(reads);
    copy.dropped.addAll(dropped);
    return copy;
  }

  /**
   * Returns the values that make up this member's state. They determine what the member can do
   * next, and which data it can lose.
   */
  List<Object> situation() {
    return List.of(
        core == null ? 0L : core.fingerprint(),
        diskState,
        List.copyOf(diskLog.values()),
        diskCut,
        engine,
        List.copyOf(pending),
        List.copyOf(waiting),
        List.copyOf(unapplied),
        durableToken,
        state,
        commit);
  }

  boolean isUp() {
    return core != null;
  }

  RaftCore core() {
    if (core == null) {
      throw new IllegalStateException("n" + id + " is down");
    }
    return core;
  }

  /** Returns the Raft core's log entries. Content that is not in memory is read from the disk. */
  List<Entry> window() {
    List<Entry> whole = new ArrayList<>();
    for (Entry entry : core().window()) {
      Entry stored = entry.isStored() ? diskLog.get(entry.index()) : entry;
      if (stored == null || stored.term() != entry.term()) {
        throw new InvariantViolation("n" + id + " has lost the content of " + entry.index());
      }
      whole.add(stored);
    }
    return whole;
  }

  void start(Rng rng) {
    state = engine;
    List<Entry> entries = loaded(diskLog.tailMap(engine.index(), false).values());
    Recovered recovered =
        new Recovered(
            id,
            incarnation,
            diskState,
            engine.configuration(),
            engine.index(),
            engine.term(),
            Math.min(diskCut, engine.index()),
            entries);
    cluster.invariants().started(this, recovered);
    core = RaftCore.start(recovered, settings, rng);
    commit = core.role().commit();
    term = core.role().term();
    step(List.of());
  }

  /**
   * Simulates loading the log at startup. Once the loaded entries exceed the backlog limit, the
   * remaining commands are returned without their content, which stays on disk.
   */
  private List<Entry> loaded(Collection<Entry> stored) {
    List<Entry> loaded = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : stored) {
      boolean fits = bytes <= settings.backlogBytesMax() || entry.kind() != EntryKind.COMMAND;
      bytes += fits ? entry.weight() : 0;
      loaded.add(fits ? entry : entry.asStored());
    }
    return loaded;
  }

  /**
   * Simulates a crash. The member loses everything in memory. Of its unsynced log writes, the last
   * {@code lost} are discarded and the rest reach the disk.
   */
  void crash(int lost) {
    int kept = pending.size() - Math.min(lost, pending.size());
    for (int i = 0; i < kept; i++) {
      writeToDisk(pending.removeFirst());
    }
    pending.clear();
    waiting.clear();
    unapplied.clear();
    durableToken = 0;
    core = null;
  }

  /**
   * Drops the log entries after {@code lastIndex}, as if the log had been replaced with an older
   * copy.
   */
  void corrupt(long lastIndex) {
    if (isUp()) {
      throw new IllegalStateException("n" + id + " is up");
    }
    diskLog.tailMap(lastIndex, false).clear();
  }

  /** Saves the state machine durably. Does nothing if the state machine is ahead of the log. */
  void barrier() {
    if (core == null || state.index() <= core.loggedIndex()) {
      engine = state;
    }
  }

  void cutLog(long index) {
    Entry last = diskLog.get(index);
    if (last == null || index > engine.index()) {
      throw new IllegalArgumentException("n" + id + " cannot compact its log at " + index);
    }
    diskCut = index;
    diskCutTerm = last.term();
    diskLog.headMap(index, true).clear();
    step(List.of(new Input.LogCut(index)));
  }

  void step(Input input) {
    step(List.of(input));
  }

  void step(List<Input> inputs) {
    if (core == null) {
      return;
    }
    Effects effects = core.step(inputs);
    cluster.invariants().stepped(this, effects);
    if (effects.persist() != null) {
      pending.add(effects.persist());
    }
    waiting.addAll(effects.send());
    unapplied.addAll(effects.apply());
    effects.reads().forEach(read -> readable(read.origin().toString(), read.index()));
    effects.dropped().forEach(drop -> dropped.add(drop.origin() + " " + drop.reason()));
    effects.snapshots().forEach(to -> cluster.wantSnapshot(id, to));
    release();
    effects.pages().forEach(this::page);
    if (!holdPersist) {
      persist(Integer.MAX_VALUE);
    }
    if (!holdApply) {
      apply(Integer.MAX_VALUE);
    }
  }

  /** Completes the oldest pending {@code Persist} effects. */
  void persist(int countMax) {
    for (int i = 0; i < countMax && core != null && !pending.isEmpty(); i++) {
      Persist persist = pending.removeFirst();
      writeToDisk(persist);
      durableToken = persist.token();
      release();
      step(new Input.Persisted(persist.token()));
    }
  }

  /** Applies the oldest committed entries. */
  void apply(int countMax) {
    for (int i = 0; i < countMax && core != null && !unapplied.isEmpty(); i++) {
      Entry entry = unapplied.removeFirst();
      if (entry.index() <= state.index()) {
        continue; // A snapshot has replaced the entry.
      }
      cluster.invariants().applied(this, entry);
      if (entry.kind() == EntryKind.CONFIGURATION) {
        Configuration next =
            CoreChange.apply(state.configuration(), entry.payload().toUtf8(), cluster);
        state = new SnapshotPoint(entry.index(), entry.term(), next);
        step(new Input.ConfigurationApplied(entry.index(), next));
      } else {
        state = new SnapshotPoint(entry.index(), entry.term(), state.configuration());
        step(new Input.Applied(entry.index()));
      }
    }
  }

  void change(String text, Object origin) {
    step(new Input.ProposeChange(0, Bytes.utf8(text), origin, text.equals("-n" + id)));
  }

  void propose(String text) {
    step(new Input.Propose(0, List.of(Bytes.utf8(text)), List.of(text)));
  }

  /** Whether the entry would survive a crash at this moment. */
  boolean holdsDurably(Entry entry) {
    Entry stored = diskLog.get(entry.index());
    return stored == null
        ? entry.index() <= Math.max(diskCut, engine.index())
        : stored.term() == entry.term();
  }

  private void readable(String origin, long index) {
    reads.add(origin + "@" + index);
    cluster.invariants().readable(this, origin, index);
  }

  private void release() {
    // Send messages from the head of the queue, up to the first message that still needs a sync.
    while (!waiting.isEmpty() && waiting.getFirst().after() <= durableToken) {
      Message message = waiting.removeFirst().message();
      cluster.invariants().sent(this, message);
      cluster.send(message);
    }
    // Send any later messages that are ready. They may overtake messages that still need a sync.
    waiting.removeIf(outgoing -> {
      if (outgoing.after() <= durableToken) {
        cluster.invariants().sent(this, outgoing.message());
        cluster.send(outgoing.message());
        return true;
      }
      return false;
    });
  }

  private void page(Effects.Page page) {
    long prev = page.from() - 1;
    Entry before = diskLog.get(prev);
    long prevTerm = before != null ? before.term() : prev == diskCut ? diskCutTerm : -1;
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : diskLog.tailMap(page.from(), true).values()) {
      bytes += entry.weight();
      if (!entries.isEmpty() && bytes > page.bytesMax()) {
        break;
      }
      entries.add(entry);
    }
    step(new Input.Paged(page.to(), prev, prevTerm, prevTerm < 0 ? List.of() : entries));
  }

  private void writeToDisk(Persist persist) {
    SnapshotPoint snapshot = persist.snapshot();
    if (snapshot != null) {
      diskLog.clear();
      diskCut = snapshot.index();
      diskCutTerm = snapshot.term();
      engine = snapshot;
      state = snapshot;
    }
    if (persist.truncateFrom() != 0) {
      diskLog.tailMap(persist.truncateFrom(), true).clear();
    }
    persist.entries().forEach(entry -> diskLog.put(entry.index(), asStored(entry)));
    diskState = persist.hardState();
  }

  /**
   * Returns an entry as it would be read from disk. The entry's origin is omitted, because the
   * origin exists only in memory.
   */
  private static Entry asStored(Entry entry) {
    return new Entry(
        entry.index(),
        entry.term(),
        entry.kind(),
        entry.format(),
        entry.flags(),
        entry.payload(),
        null);
  }
}
