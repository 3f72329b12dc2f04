// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.TermHistory;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rebuilds the log's state by reading its records in order. */
final class Replay {
  private final long after;
  private final long contentBytesMax;
  private final RunIndex runs = new RunIndex();
  private final List<Entry> entries = new ArrayList<>();
  private final List<Entry> bindings = new ArrayList<>();

  /** The size in bytes of the collected entries whose content is in memory. */
  private long contentBytes;

  private HardState hardState = HardState.INITIAL;
  private long commit;
  private TermHistory terms = TermHistory.EMPTY;
  private long cutIndex;
  private long cutTerm;
  private long lastIndex;
  private @Nullable Configuration configuration;

  /**
   * Creates a replay that collects the entries with an index greater than {@code after}.
   *
   * @param contentBytesMax the limit on the total size of the collected content. Once it is
   *     exceeded, further commands are collected without their content, so that they do not fill a
   *     small heap
   */
  Replay(long after, long contentBytesMax) {
    this.after = after;
    this.contentBytesMax = contentBytesMax;
  }

  /**
   * Sets the starting point of the replay: the first segment begins with entry {@code index + 1}.
   */
  void beginAfter(long index) {
    lastIndex = index;
  }

  /**
   * Replays the intact batch at buffer offset {@code at}. {@code position} is the batch's position
   * in the log.
   */
  void take(BatchReader reader, int at, Position position) {
    commit = Math.max(commit, reader.commit(at));
    reader.read(
        at,
        (kind, format, flags, term, index, payload) ->
            take(position, kind, format, flags, term, index, payload));
  }

  private void take(
      Position batch,
      int kind,
      byte format,
      byte flags,
      long term,
      long index,
      ByteBuffer payload) {
    if (WalFormat.isEntry(kind)) {
      takeEntry(batch, kind, format, flags, term, index, payload);
      return;
    }
    switch (kind) {
      case WalFormat.STATE -> hardState = new HardState(term, index, 0);
      case WalFormat.BASE -> {
        if (index >= cutIndex) {
          cutIndex = index;
          cutTerm = term;
        }
        configuration = WalFormat.decodeConfiguration(payload);
        lastIndex = Math.max(lastIndex, cutIndex);
      }
      case WalFormat.SNAPSHOT -> {
        cutIndex = index;
        cutTerm = term;
        lastIndex = index;
        configuration = WalFormat.decodeConfiguration(payload);
        runs.clear();
        terms = TermHistory.after(index, term);
        entries.clear();
        contentBytes = 0;
        // Discard the binding entries collected so far. The snapshot's configuration already
        // includes every committed binding.
        bindings.clear();
      }
      case WalFormat.SEAL -> {} // The batch header holds the durable position.
      default -> throw new IllegalStateException("unknown kind of frame " + kind);
    }
  }

  private void takeEntry(
      Position batch,
      int kind,
      byte format,
      byte flags,
      long term,
      long index,
      ByteBuffer payload) {
    while (!entries.isEmpty() && entries.getLast().index() >= index) {
      Entry replaced = entries.removeLast();
      contentBytes -= replaced.isStored() ? 0 : replaced.weight();
    }
    bindings.removeIf(binding -> binding.index() >= index);
    if (index <= lastIndex) {
      terms = terms.before(index);
    }
    if (terms.notes(term, EntryKind.ofCode(kind))) {
      terms =
          terms.with(
              Entry.of(index, term, EntryKind.ofCode(kind), Bytes.copyOf(payload.duplicate())));
    }
    runs.add(batch, index);
    lastIndex = index;
    boolean binding = kind == EntryKind.BINDING.code();
    if (index > after && kind == EntryKind.COMMAND.code() && contentBytes > contentBytesMax) {
      entries.add(Entry.of(index, term, EntryKind.COMMAND, Bytes.EMPTY).asStored());
    } else if (index > after || binding) {
      Entry entry =
          new Entry(
              index, term, EntryKind.ofCode(kind), format, flags, Bytes.copyOf(payload), null);
      if (index > after) {
        entries.add(entry);
        contentBytes += entry.weight();
      }
      if (binding) {
        bindings.add(entry);
      }
    }
  }

  /** Returns the lookup table for finding entries in the segment files. */
  RunIndex runs() {
    return runs;
  }

  /** The last index that was compacted away. */
  long cutIndex() {
    return cutIndex;
  }

  /** Whether all entries after the compacted index were found. */
  boolean isComplete() {
    return runs.first(lastIndex + 1) <= cutIndex + 1;
  }

  /** Returns the recovered state. {@code fresh} is true if the log has never been written to. */
  RecoveredLog result(boolean fresh, long tornBytes) {
    return new RecoveredLog(
        fresh,
        new HardState(hardState.term(), hardState.vote(), Math.max(commit, cutIndex)),
        cutIndex,
        cutTerm,
        lastIndex,
        configuration,
        entries,
        bindings,
        terms.terms().isEmpty() ? TermHistory.after(cutIndex, cutTerm) : terms,
        tornBytes);
  }
}
