// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.command.Envelope;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.state.State;
import io.cairn.simulator.history.LogEntry;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants that must hold at every moment. This class observes each member's applied
 * entries, reported leader and published state. docs/internals/simulator.md defines the names of
 * the invariants.
 */
@OnLane("simulation")
public final class ClusterInvariants {
  /** An entry that some member has applied. */
  private record Applied(long term, Bytes payload, boolean change, long firstNanos) {}

  private record Shown(long revision, long compactRevision, long byMember) {}

  private final EventQueue queue;
  private final CoverageCounters coverageCounters;
  private final List<Applied> log = new ArrayList<>();

  /** A cache of the log entries that have been decoded for checkers so far. */
  private final List<LogEntry> decoded = new ArrayList<>();

  private final Map<Long, Long> leaders = new TreeMap<>();
  // This map is never iterated, so its order does not matter.
  private final Map<Long, Shown> shown = new HashMap<>();
  // This map is never iterated, so its order does not matter.
  private final Map<Long, String> smallTables = new HashMap<>();
  // This map is never iterated, so its order does not matter.
  private final Map<Long, List<Lease>> leases = new HashMap<>();
  // This map is never iterated, so its order does not matter.
  private final Map<Bytes, Long> operations = new HashMap<>();
  // For each proposed operation, the highest term that its entry may have.
  private final Map<Long, LongSupplier> termsMax = new TreeMap<>();
  private final Set<Long> abandoned = new TreeSet<>();
  private final Map<Long, Long> snapshotRevisions = new TreeMap<>();
  private long newestTerm;
  private long highestCompactRevision;
  private long configurationIndex;
  private Configuration newestConfiguration = Configuration.EMPTY;

  ClusterInvariants(EventQueue queue, CoverageCounters coverageCounters) {
    this.queue = queue;
    this.coverageCounters = coverageCounters;
  }

  private static void check(boolean holds, String invariant, Supplier<String> what) {
    if (!holds) {
      throw new InvariantFailure(invariant, what.get());
    }
  }

  /**
   * Records the payload with which an operation was proposed.
   *
   * @param termMax the highest term for which its member can have sent or appended it so far
   */
  void proposed(long operation, Bytes payload, LongSupplier termMax) {
    operations.put(payload, operation);
    termsMax.put(operation, abandoned.contains(operation) ? () -> 0 : termMax);
  }

  /** Forbids proposing an operation from now on, for the first time or again (I16). */
  public void abandon(long operation) {
    abandoned.add(operation);
    termsMax.computeIfPresent(
        operation,
        (_, termMax) -> {
          long term = termMax.getAsLong();
          return () -> term;
        });
  }

  void installed(SimulatedMember member) {
    snapshotRevisions.merge(member.id(), member.kernel().published().state().revision(), Math::max);
  }

  /** The highest revision of a snapshot that a member has installed, or 0. */
  public long snapshotRevision(long member) {
    return snapshotRevisions.getOrDefault(member, 0L);
  }

  /**
   * Checks that a member applies each index exactly once, and that all members apply the same entry
   * at that index.
   */
  void applies(SimulatedMember member, CommittedEntry entry, boolean change) {
    check(
        entry.index() == member.lastApplied() + 1,
        "C1",
        () -> member + " applies entry " + entry.index() + " after " + member.lastApplied());
    queue.fold(entry.index() * 31 + entry.term());
    if (!member.log().keeps(entry.index(), entry.term())) {
      check(
          !change,
          "O3",
          () -> member + " applies change " + entry.index() + ", which is not yet durable");
      coverageCounters.count("entries applied before they are logged");
    }
    if (entry.index() > log.size()) {
      check(
          entry.index() == log.size() + 1,
          "C1",
          () ->
              member
                  + " applies entry "
                  + entry.index()
                  + ", but no member has applied the one before");
      LongSupplier termMax = termsMax.remove(operations.getOrDefault(entry.payload(), 0L));
      check(
          termMax == null || entry.term() <= termMax.getAsLong(),
          "I16",
          () -> "entry " + entry.index() + " was proposed after its caller had left");
      log.add(new Applied(entry.term(), entry.payload(), change, queue.eventTime()));
      if (entry.term() < newestTerm) {
        coverageCounters.count("entries of an older term applied");
      }
    } else {
      Applied known = log.get((int) entry.index() - 1);
      check(
          known.term() == entry.term()
              && known.change() == change
              && known.payload().equals(entry.payload()),
          "I7",
          () -> member + " applies a different entry at " + entry.index() + " than other members");
    }
  }

  /** Checks the leader that a member reports to its state machine. */
  void believes(SimulatedMember member, Leadership leadership) {
    newestTerm = Math.max(newestTerm, leadership.term());
    if (leadership.self()) {
      Long other = leaders.putIfAbsent(leadership.term(), member.id());
      check(
          other == null || other == member.id(),
          "I1",
          () -> member + " and m" + other + " lead in term " + leadership.term());
      if (other == null) {
        coverageCounters.count("leaders elected");
      }
    }
  }

  /** The number of terms that have had a leader. */
  public int countLedTerms() {
    return leaders.size();
  }

  /**
   * Checks that a member's published state depends only on the entries that the member has applied.
   */
  void shows(SimulatedMember member, State state) {
    Shown now = new Shown(state.revision(), state.compactRevision(), member.id());
    Shown before = shown.putIfAbsent(state.appliedIndex(), now);
    highestCompactRevision = Math.max(highestCompactRevision, state.compactRevision());
    check(
        before == null
            || (before.revision() == now.revision()
                && before.compactRevision() == now.compactRevision()),
        "I8",
        () ->
            member
                + " shows "
                + now
                + " at entry "
                + state.appliedIndex()
                + ", before it was "
                + before);
    List<Lease> held = member.kernel().leases().listLeases();
    List<Lease> known = leases.putIfAbsent(state.appliedIndex(), held);
    check(
        known == null || known.equals(held),
        "I7",
        () ->
            "%s has %s in memory as of entry %d, another has %s"
                .formatted(member, held, state.appliedIndex(), known));
  }

  /** Checks the state that a member commits to its engine at applied index {@code applied}. */
  void stores(
      SimulatedMember member, long applied, long term, long revision, long compactRevision) {
    check(
        member.log().keeps(applied, term),
        "O3",
        () -> member + " stores entry " + applied + ", which its log may lose");
    Shown known = shown.get(applied);
    check(
        applied <= log.size() && (applied == 0 || log.get((int) applied - 1).term() == term),
        "O4",
        () ->
            member
                + " stores entry "
                + applied
                + " of term "
                + term
                + ", which no member has applied");
    check(
        known == null
            || (known.revision() == revision && known.compactRevision() == compactRevision),
        "O4",
        () ->
            member
                + " stores revision "
                + revision
                + ", compact revision "
                + compactRevision
                + " as of entry "
                + applied);
  }

  /**
   * Checks that all members have the same small tables (leases, users and so on) after applying the
   * entry at index {@code applied}.
   */
  void stores(SimulatedMember member, long applied, String tables) {
    String known = smallTables.putIfAbsent(applied, tables);
    if (known != null) {
      check(
          known.equals(tables),
          "I7",
          () ->
              "%s holds %s as of entry %d, another holds %s"
                  .formatted(member, tables, applied, known));
      coverageCounters.count("small tables compared");
    }
  }

  /** The highest compact revision that any member has published. */
  long highestCompactRevision() {
    return highestCompactRevision;
  }

  /**
   * Checks that term and indexes never decrease while a process runs, and that applied &lt;=
   * commit.
   */
  void statusChanged(
      SimulatedMember member, @Nullable ConsensusStatus before, ConsensusStatus status) {
    if (before != null) {
      check(
          status.leadership().term() >= before.leadership().term(),
          "I4",
          () -> "the term of " + member + " decreased");
      check(
          status.committedIndex() >= before.committedIndex(),
          "I4",
          () -> "the commit index of " + member + " decreased");
      check(
          status.appliedIndex() >= before.appliedIndex(),
          "I4",
          () -> "the applied index of " + member + " decreased");
    }
    check(
        status.appliedIndex() <= status.committedIndex(),
        "I4",
        () -> member + " applied beyond the commit index");
  }

  /** Checks that a restarted member has recovered a state that the cluster agreed on. */
  void recovered(SimulatedMember member, State state) {
    check(
        state.appliedIndex() <= log.size(),
        "I13",
        () -> member + " recovered entry " + state.appliedIndex() + " of " + log.size());
    shows(member, state);
    if (state.appliedIndex() > 0) {
      Applied known = log.get((int) state.appliedIndex() - 1);
      check(
          known.term() == state.appliedTerm(),
          "I13",
          () -> member + " recovered entry " + state.appliedIndex() + " of another term");
    }
  }

  /** Checks that a member's log still holds the committed entries that the member acknowledged. */
  void recoveredLog(SimulatedMember member, long lastIndex, long acknowledged) {
    check(
        lastIndex >= acknowledged,
        "I14",
        () ->
            member
                + " recovered entries up to "
                + lastIndex
                + ", but acknowledged "
                + acknowledged);
  }

  /** Records a membership change that a member has applied, unless a newer one is known. */
  void changed(long index, Configuration configuration) {
    if (index >= configurationIndex) {
      configurationIndex = index;
      newestConfiguration = configuration;
    }
  }

  /** The voters and learners as of the newest change that any member has applied. */
  public Configuration configuration() {
    return newestConfiguration;
  }

  /** The newest entry that any member has applied. */
  public long lastIndex() {
    return log.size();
  }

  /** Returns the applied log entries, each linked to the client operation that proposed it. */
  public List<LogEntry> log() {
    decode();
    return List.copyOf(decoded);
  }

  /** Returns the entry at {@code index}, which some member must already have applied. */
  LogEntry entry(long index) {
    decode();
    return decoded.get((int) index - 1);
  }

  private void decode() {
    // Decoded entries can be cached: an entry never changes, and its proposer is known before any
    // member applies the entry.
    while (decoded.size() < log.size()) {
      Applied applied = log.get(decoded.size());
      Identity identity = Identity.ANONYMOUS;
      @Nullable Command<?> command = null;
      if (!applied.change() && !applied.payload().isEmpty()) {
        Envelope envelope = CommandCodec.decode(applied.payload());
        identity = envelope.identity();
        command = envelope.command();
      }
      long operation = operations.getOrDefault(applied.payload(), 0L);
      decoded.add(
          new LogEntry(
              decoded.size() + 1L,
              applied.term(),
              identity,
              command,
              operation,
              applied.firstNanos()));
    }
  }
}
