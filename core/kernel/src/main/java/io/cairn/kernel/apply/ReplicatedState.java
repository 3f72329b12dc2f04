// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Probe;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.command.Envelope;
import io.cairn.kernel.index.IndexCompaction;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.metrics.ApplyMetrics;
import io.cairn.kernel.metrics.OperationKind;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.PendingCommand;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: applies entries to the unpublished key space and the registries, publishes the
 * new state, passes the changes to the flusher, and then completes the proposals.
 *
 * <p>The apply lane owns all data that this class changes. The only other writer is physical
 * compaction, which trims the unpublished index between batches. A lock serializes the two writers
 * ({@link #trim}).
 */
@OnLane("apply")
public final class ReplicatedState implements StateMachine {
  /**
   * The name of a probe that forces this member to decode a command that it proposed itself.
   * Normally the member reuses the original command object.
   */
  public static final String DECODE_AGAIN = "apply.decode-again";

  /** The replicated state other than the key space. Commands read and change these registries. */
  public record Registries(
      LeaseRegistry leases, MemberRegistry members, AlarmRegistry alarms, AccessControl access) {

    /**
     * Replaces the leases, members and alarms with those in {@code other}. Access control is not
     * replaced.
     */
    void replaceWith(Registries other) {
      leases.replaceWith(other.leases);
      members.replaceWith(other.members);
      alarms.replaceWith(other.alarms);
    }
  }

  private final RecentLog recent;
  private final KeySpace keys;
  private final CommandExecution execution;
  private final Registries registries;
  private final MemberStatus memberStatus;
  private final StatePublisher statePublisher;
  private final EngineFlusher flush;
  private final Compactor compactor;
  private final RevisionPins pins;
  private final Probe probe;
  private final Snapshots snapshots;
  private final ApplyMetrics metrics;

  /** Takes the request id of each command that another member has proposed. */
  private final LongConsumer whenApplied;

  private final ChangeJournal journal;

  // These fields are guarded by this object's lock. The lock is held while a batch is applied and
  // during each step of index compaction.
  private StateStore store;
  private @Nullable IndexCompaction trimming;

  /** The revision up to which the latest installed snapshot had been compacted. */
  private long installedCompacted;

  private List<Mutation> mutations = new ArrayList<>();

  /** The mutations that the current log entry has produced, excluding those of the key history. */
  private final List<Mutation> entryRows = new ArrayList<>();

  /** The current batch's writes that came without their proposal. Only the apply lane uses this. */
  private final List<PendingCommand<?>> late = new ArrayList<>();

  /** The total size of the commands that were applied since the state was last published. */
  private long commandBytes;

  private long appliedIndex;
  private long appliedTerm;

  /** Creates a state machine that continues from the recovered state in {@code published}. */
  public ReplicatedState(
      RecentLog recent,
      KeySpace keys,
      Registries registries,
      MemberStatus memberStatus,
      StatePublisher statePublisher,
      EngineFlusher flush,
      Compactor compactor,
      RevisionPins pins,
      Probe probe,
      Snapshots snapshots,
      ApplyMetrics metrics,
      LongConsumer whenApplied,
      ChangeJournal journal) {
    this.recent = recent;
    this.keys = keys;
    this.execution = new CommandExecution(keys, registries, memberStatus);
    this.registries = registries;
    this.memberStatus = memberStatus;
    this.statePublisher = statePublisher;
    this.flush = flush;
    this.compactor = compactor;
    this.pins = pins;
    this.probe = probe;
    this.snapshots = snapshots;
    this.metrics = metrics;
    this.whenApplied = whenApplied;
    this.journal = journal;
    State recovered = statePublisher.state();
    this.store = recovered.store();
    this.appliedIndex = recovered.appliedIndex();
    this.appliedTerm = recovered.appliedTerm();
    memberStatus.configuration(registries.members().membership().configuration());
  }

  @Override
  @OnLane("any")
  public synchronized AppliedPoint appliedPoint() {
    return appliedIndex == 0
        ? AppliedPoint.ZERO
        : new AppliedPoint(
            appliedIndex, appliedTerm, registries.members().membership().configuration());
  }

  @Override
  public void apply(List<CommittedEntry> entries) {
    flush.makeRoom();
    long before;
    long after;
    synchronized (this) {
      before = keys.compactRevision();
      metrics.begin();
      for (CommittedEntry entry : entries) {
        applyEntry(entry);
      }
      metrics.end();
      after = keys.compactRevision();
      publish();
    }
    if (after != before) {
      compactor.raise(after);
    }
    statePublisher.release();
    for (CommittedEntry entry : entries) {
      if (entry.proposal() instanceof PendingResult<?> pending) {
        pending.deliver();
      }
    }
    while (!late.isEmpty()) {
      late.removeLast().deliverUncounted();
    }
  }

  @Override
  @OnLane("any")
  public void committed(long index, Bytes payload) {
    registries.leases().revocations().committed(index, CommandCodec.revokedLease(payload));
  }

  @Override
  public boolean applyChange(CommittedEntry entry, ConfigurationChange change) {
    @Nullable Reason refusal;
    synchronized (this) {
      advance(entry);
      refusal = registries.members().apply(change, mutations);
      memberStatus.configuration(registries.members().membership().configuration());
      publish();
    }
    statePublisher.release();
    if (entry.proposal() instanceof PendingResult<?> pending) {
      if (refusal != null) {
        pending.refuse(new StoreException(refusal));
      } else {
        pending.succeed(registries.members().membership());
      }
      pending.deliver();
    }
    return refusal == null;
  }

  @Override
  public void leadership(Leadership leadership) {
    memberStatus.leadership(leadership);
  }

  @Override
  @OnLane("snapshot")
  public SnapshotSource sendSnapshot(Bytes resumeFrom) {
    return snapshots.send(resumeFrom);
  }

  @Override
  @OnLane("snapshot")
  public SnapshotSink receiveSnapshot() {
    return snapshots.receive(this);
  }

  /**
   * Replaces the current state by a received snapshot (C15). Readers see either the old or the new
   * state, because the keys, the recent records and the engine are published atomically. The former
   * store is retired; the caller closes it after its last use.
   *
   * @return the former store
   */
  public StateStore install(ReceivedState received) {
    StateStore former;
    long dropped;
    synchronized (this) {
      Recovery.Recovered point = received.point();
      InvariantViolation.check(
          point.appliedIndex() > appliedIndex,
          "an installed snapshot is newer than the applied state");
      InvariantViolation.check(
          mutations.isEmpty(), "no changes are pending when a snapshot is installed");
      registries.replaceWith(received.registries());
      try (StorageView view = received.store().engine().view()) {
        registries.access().load(view);
      }
      former = store;
      store = received.store();
      trimming = null;
      installedCompacted = point.compacted();
      appliedIndex = point.appliedIndex();
      appliedTerm = point.appliedTerm();
      keys.restart(store.index().writer(), point.revision(), point.compactRevision());
      memberStatus.configuration(registries.members().membership().configuration());
      State[] installed = new State[1];
      dropped =
          flush.install(() -> {
            installed[0] =
                new State(
                    point.revision(),
                    appliedIndex,
                    appliedTerm,
                    point.compactRevision(),
                    point.index(),
                    recent.restart(point.revision()),
                    store);
            return installed[0];
          });
      journal.restart(appliedIndex);
      pins.install(installed[0]);
      former.retire();
    }
    flush.installed(dropped);
    compactor.restart(received.point().compacted(), received.point().compactRevision());
    statePublisher.release();
    return former;
  }

  @Override
  @OnLane("any")
  public long durableIndex() {
    return flush.durableIndex();
  }

  @Override
  @OnLane("any")
  public void makeDurable() {
    flush.makeDurable();
  }

  @Override
  @OnLane("any")
  public void beginMakingDurable() {
    var _ = flush.flushDurably();
  }

  @Override
  @OnLane("any")
  public boolean appliesBeforeLogged() {
    return flush.canHoldMore();
  }

  @Override
  @OnLane("any")
  public void logged(long index) {
    flush.logged(index);
  }

  /**
   * Reports the apply metrics. This method takes no lock, because applying may hang on the disk.
   */
  @OnLane("any")
  public void collect(MetricSink sink) {
    keys.collect(sink);
    metrics.collect(sink);
  }

  /** A number that grows while the member works, even within one long command. It takes no lock. */
  @OnLane("any")
  public long work() {
    return keys.work() + flush.commitCount();
  }

  /** Returns the store's revision. The compactor uses it to estimate the write rate. */
  @Override
  @ActsAs("apply")
  public synchronized long revision() {
    return keys.revision();
  }

  /**
   * Starts compacting the key index up to {@code compactRevision}. This method runs outside the
   * apply lane.
   */
  @ActsAs("apply")
  synchronized IndexCompaction beginTrim(long compactRevision) {
    // A snapshot may have been installed since the compactor chose its target, and that snapshot
    // may already be compacted further.
    IndexCompaction begun =
        store.index().writer().compaction(Math.max(compactRevision, installedCompacted));
    trimming = begun;
    return begun;
  }

  /**
   * Whether {@code compaction} can continue. It cannot continue once another compaction has started
   * or a snapshot has been installed.
   */
  @OnLane("any")
  synchronized boolean isTrimming(IndexCompaction compaction) {
    return compaction == trimming;
  }

  /**
   * Performs one step of index compaction and passes the deletions to the flusher. This method runs
   * outside the apply lane.
   *
   * @return true if there is more to do, or if a snapshot was installed meanwhile; false if the
   *     compaction is finished and has been recorded as such
   */
  @ActsAs("apply")
  synchronized boolean trim(IndexCompaction compaction, int records) {
    if (!isTrimming(compaction)) {
      return true;
    }
    boolean more =
        compaction.step(
            records,
            (main, sub, tombstone) ->
                mutations.add(
                    new Mutation.Delete(
                        Tables.REVISIONS, RevisionKey.encode(main, sub, tombstone))));
    if (!more) {
      mutations.add(EngineFlusher.number(Tables.COMPACTED, compaction.compactRevision()));
    }
    State trimmed = state();
    statePublisher.replace(trimmed);
    flush.submit(trimmed, takeMutations(), 0);
    return more;
  }

  private void publish() {
    State state = state();
    flush.announce();
    statePublisher.show(state);
    journal.batchApplied(state);
    flush.submit(state, takeMutations(), commandBytes);
    commandBytes = 0;
  }

  private State state() {
    return new State(
        keys.revision(),
        appliedIndex,
        appliedTerm,
        keys.compactRevision(),
        store.index().writer().publish(keys.revision()),
        recent.publish(),
        store);
  }

  private List<Mutation> takeMutations() {
    List<Mutation> taken = mutations;
    mutations = new ArrayList<>();
    return taken;
  }

  private void advance(CommittedEntry entry) {
    InvariantViolation.check(
        entry.index() == appliedIndex + 1, "entries are applied in order, each once");
    appliedIndex = entry.index();
    appliedTerm = entry.term();
    commandBytes += entry.payload().length();
  }

  private void applyEntry(CommittedEntry entry) {
    advance(entry);
    if (entry.payload().isEmpty()) {
      return;
    }
    @Nullable PendingCommand<?> pending =
        entry.proposal() instanceof PendingCommand<?> own ? own : null;
    Command<?> command;
    Identity identity;
    if (pending != null && !probe.hit(DECODE_AGAIN)) {
      command = pending.command();
      identity = pending.identity();
    } else {
      Envelope envelope = decode(entry);
      command = envelope.command();
      identity = envelope.identity();
      whenApplied.accept(envelope.requestId());
      if (pending == null) {
        pending = memberStatus.unsettledWrites().take(envelope.requestId(), entry.payload());
        if (pending != null) {
          late.add(pending);
        }
      }
    }
    if (command instanceof Command.LeaseRevoke) {
      // Make new linearizable reads wait until this entry is published. Otherwise a client could
      // learn that the lease is gone, and then still read the lease's keys.
      statePublisher.expose(entry.index());
    }
    long compactRevision = keys.compactRevision();
    keys.begin(pending == null ? null : pending.room());
    @Nullable Object result = null;
    @Nullable StoreException refusal = null;
    try {
      result = execution.execute(command, identity, entry, entryRows);
    } catch (StoreException refused) {
      InvariantViolation.check(
          keys.visibleRevision() == keys.revision(), "a refused command changes nothing");
      refusal = refused;
    }
    boolean complete = keys.end();
    if (command instanceof Command.LeaseRevoke revoke) {
      registries.leases().revocations().applied(entry.index(), revoke.id());
    }
    if (!entryRows.isEmpty() || keys.compactRevision() != compactRevision) {
      journal.entryApplied(entry.index(), keys.revision(), keys.compactRevision(), entryRows);
      supersede(mutations, entryRows);
      entryRows.clear();
    }
    metrics.applied(OperationKind.of(command), refusal == null);
    if (pending == null) {
      return;
    }
    if (!complete) {
      pending.refuse(new StoreException(new Reason.AnswerTooLarge()));
    } else if (result != null) {
      pending.succeed(result);
    } else if (refusal != null) {
      pending.refuse(refusal);
    }
  }

  /**
   * Appends {@code rows} to {@code mutations}. If a user or role is written again, its earlier put
   * is removed. Granting a permission rewrites the whole role, so a batch of 100 grants would
   * otherwise hold 100 copies of the role.
   */
  static void supersede(List<Mutation> mutations, List<Mutation> rows) {
    Set<Bytes> written = new TreeSet<>();
    for (Mutation row : rows) {
      if (row instanceof Mutation.Put put && put.table().equals(Tables.AUTH)) {
        written.add(put.key());
      }
    }
    if (!written.isEmpty()) {
      mutations.removeIf(earlier ->
          earlier instanceof Mutation.Put put
              && put.table().equals(Tables.AUTH)
              && written.contains(put.key()));
    }
    mutations.addAll(rows);
  }

  private static Envelope decode(CommittedEntry entry) {
    try {
      return CommandCodec.decode(entry.payload());
    } catch (IllegalArgumentException malformed) {
      throw new IllegalStateException(
          "entry %d cannot be applied by this version; start the release that the other members run"
              .formatted(entry.index()),
          malformed);
    }
  }
}
