// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.core.TermHistory;
import io.cairn.consensusraft.wal.RecoveredLog;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalDamagedException;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.consensusraft.wire.Binding;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Opens the log at start, and checks that the log is consistent with the state machine. */
public final class LogOpening {
  /** The open log, and the state that the core starts from. */
  public record Opened(Wal wal, Recovered recovered, TermHistory terms) {}

  private LogOpening() {}

  /**
   * Opens the log.
   *
   * @param committed an index that is known to be committed; the log must extend at least to this
   *     index
   * @param contentBytesMax the maximum total size of the unapplied entries that are loaded into
   *     memory
   * @param forced the changes of a forced start; otherwise empty
   */
  public static Opened open(
      ConsensusOptions options,
      WalOptions walOptions,
      Disk disk,
      Lane background,
      EventLog events,
      AppliedPoint applied,
      long committed,
      long contentBytesMax,
      List<ConfigurationChange> forced) {
    WalIdentity identity =
        new WalIdentity(options.clusterId(), options.memberId(), options.incarnation());
    try {
      Wal wal =
          Wal.open(
              disk, walOptions, identity, background, events, applied.index(), contentBytesMax);
      Opened opened = match(wal, options, events, applied, committed, forced);
      wal.releaseRecovered();
      return opened;
    } catch (IOException e) {
      throw failure("cannot open the log", e);
    }
  }

  /** Reads the log before the member starts, and returns the index of the last compacted entry. */
  public static long cutIndex(ConsensusOptions options, WalOptions walOptions, Disk disk) {
    WalIdentity identity =
        new WalIdentity(options.clusterId(), options.memberId(), options.incarnation());
    try {
      return Wal.begin(disk, walOptions, identity);
    } catch (IOException e) {
      throw failure("cannot read the log", e);
    }
  }

  /**
   * Converts an I/O error into a consensus failure. Corruption counts as the loss of the log; other
   * errors may be transient.
   */
  public static ConsensusException failure(String what, IOException cause) {
    String message = what + ": " + cause.getMessage();
    return cause instanceof WalDamagedException
        ? ConsensusException.logLost(message, cause)
        : new ConsensusException(ConsensusException.Kind.LOG, message, cause);
  }

  /**
   * Creates a log that begins after {@code point}, as if a snapshot had been installed at that
   * point.
   */
  public static void begin(
      ConsensusOptions options,
      WalOptions walOptions,
      Disk disk,
      Lane background,
      EventLog events,
      AppliedPoint point) {
    WalIdentity identity =
        new WalIdentity(options.clusterId(), options.memberId(), options.incarnation());
    try (Wal wal = Wal.open(disk, walOptions, identity, background, events, point.index())) {
      if (!wal.recovered().fresh()) {
        throw new ConsensusException(ConsensusException.Kind.LOG, "a log already exists");
      }
      Configuration members = ChangeFormat.toCore(point.configuration(), Configuration.EMPTY);
      SnapshotPoint state = new SnapshotPoint(point.index(), point.term(), members);
      HardState promised = new HardState(point.term(), 0, point.index());
      wal.append(new Persist(0, promised, state, 0, List.of()));
      wal.seal(point.index());
    } catch (IOException e) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG, "cannot write the log: " + e.getMessage(), e);
    }
  }

  private static Opened match(
      Wal wal,
      ConsensusOptions options,
      EventLog events,
      AppliedPoint applied,
      long committed,
      List<ConfigurationChange> forced)
      throws IOException {
    try {
      RecoveredLog log = wal.recovered();
      report(log, events);
      requireCommitted(log, committed);
      check(wal, log, applied);
      // Every founder writes the same first entries, in term 1. Like those of a forced start, they
      // count as committed without being replicated.
      List<ConfigurationChange> decreed = log.lastIndex() == 0 ? options.bootstrap() : forced;
      List<Entry> entries = new ArrayList<>(log.entries());
      HardState state = log.hardState();
      TermHistory terms = log.terms();
      if (!decreed.isEmpty()) {
        long term = log.lastIndex() == 0 ? 1 : state.term() + 1;
        List<Entry> added = entriesOf(decreed, log.lastIndex(), term);
        state = new HardState(term, 0, added.getLast().index());
        wal.append(new Persist(0, state, null, 0, added));
        wal.sync();
        entries.addAll(added);
        terms = terms.with(added.getFirst());
      }
      return new Opened(
          wal,
          new Recovered(
              options.memberId(),
              options.incarnation(),
              state,
              ChangeFormat.toCore(applied.configuration(), bound(log, applied)),
              applied.index(),
              applied.term(),
              log.cutIndex(),
              entries),
          terms);
    } catch (IOException | ConsensusException e) {
      wal.close();
      throw e;
    }
  }

  static void requireCommitted(RecoveredLog log, long committed) {
    if (log.lastIndex() < committed) {
      throw ConsensusException.logLost(
          ("the log ends at entry %d, but entry %d was committed before this start, "
                  + "so the end of the log is missing; %s")
              .formatted(log.lastIndex(), committed, WalDamagedException.REMEDY),
          null);
    }
  }

  /**
   * Returns the applied configuration, with each member's incarnation filled in from the log. This
   * method starts from the incarnations that were saved when the log was compacted, and then
   * applies the log's binding entries.
   */
  private static Configuration bound(RecoveredLog log, AppliedPoint applied) {
    Configuration recorded = log.configuration();
    Configuration known =
        ChangeFormat.toCore(
            applied.configuration(), recorded == null ? Configuration.EMPTY : recorded);
    for (Entry entry : log.bindings()) {
      if (entry.index() <= applied.index()) {
        known = Binding.decode(entry.payload()).apply(known);
      }
    }
    return known;
  }

  private static List<Entry> entriesOf(List<ConfigurationChange> changes, long after, long term) {
    List<Entry> entries = new ArrayList<>();
    for (ConfigurationChange change : changes) {
      long index = after + entries.size() + 1;
      entries.add(Entry.of(index, term, EntryKind.CONFIGURATION, ChangeFormat.encode(change)));
    }
    return entries;
  }

  private static void check(Wal wal, RecoveredLog log, AppliedPoint applied) throws IOException {
    if (applied.index() < log.cutIndex()) {
      String found =
          "the storage ends at entry %d, but the log begins after entry %d"
              .formatted(applied.index(), log.cutIndex());
      throw new ConsensusException(
          ConsensusException.Kind.LOG,
          "the log does not match the storage: "
              + found
              + ": the storage has lost entries that it had confirmed as durable;"
              + " remove this member and add it again with an empty data directory, or restore a"
              + " backup if it is the only member",
          new StorageException.Damaged(found));
    }
    if (applied.index() > log.lastIndex()) {
      throw mismatch(
          "the storage holds entry "
              + applied.index()
              + ", but the log ends at entry "
              + log.lastIndex()
              + ": the log was removed or is an older copy");
    }
    long term = applied.index() == 0 ? 0 : wal.termAt(applied.index());
    if (term != applied.term()) {
      throw mismatch(
          "entry "
              + applied.index()
              + " has term "
              + applied.term()
              + " in the storage, but term "
              + term
              + " in the log");
    }
  }

  private static ConsensusException mismatch(String found) {
    return ConsensusException.logLost(
        "the log does not match the storage: " + found + "; " + WalDamagedException.REMEDY, null);
  }

  private static void report(RecoveredLog log, EventLog events) {
    if (log.tornBytes() > 0) {
      events.warn("removed the torn end of the log", field("bytes", log.tornBytes()));
    }
    events.info(
        "opened the log",
        field("first-index", log.cutIndex() + 1),
        field("last-index", log.lastIndex()),
        field("term", log.hardState().term()),
        field("commit-index", log.hardState().commit()));
  }
}
