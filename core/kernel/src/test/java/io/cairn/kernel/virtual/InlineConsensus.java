// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.store.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A diskless, single-member consensus. Every proposal is committed immediately and applied on the
 * proposer's thread. While {@link #hold} is on, entries are held and later applied as one batch.
 * The log can be passed to the member's next run.
 */
public class InlineConsensus implements Consensus {
  /** An entry that a run has committed. */
  public record Entry(long index, long term, Bytes payload, @Nullable ConfigurationChange change) {}

  private final List<Entry> log = new ArrayList<>();
  private boolean isCutOff;
  private boolean isElecting;
  private final List<CommittedEntry> held = new ArrayList<>();
  private final Map<Long, Long> acknowledged = new TreeMap<>();
  private final Map<Long, Duration> silences = new TreeMap<>();
  private final long memberId;
  private boolean deposed;
  private long followed;
  private long term;
  private boolean hold;
  private boolean stopped;
  private @Nullable DropReason dropping;
  private @Nullable DropReason droppingChanges;
  private @Nullable StateMachine machine;

  /** Continues the log of an earlier run. For the first run, {@code log} is empty. */
  public InlineConsensus(long memberId, List<Entry> log) {
    this.memberId = memberId;
    this.log.addAll(log);
    this.term = log.isEmpty() ? 1 : log.getLast().term() + 1;
  }

  /** Returns all committed entries. */
  public synchronized List<Entry> log() {
    return List.copyOf(log);
  }

  /** Frees the entries in a long run. The log cannot be replayed afterwards. */
  public synchronized void forget() {
    Collections.fill(log, log.getLast());
  }

  /** Pauses or resumes the application of committed entries. */
  public synchronized void hold(boolean on) {
    hold = on;
    if (!on) {
      applyHeld();
    }
  }

  /** Drops the held proposals as timed out. Their entries are applied all the same (C3). */
  public synchronized void timeOutHeld() {
    detachHeld().forEach(proposal -> proposal.dropped(DropReason.TIMED_OUT));
  }

  /** Takes the proposals out of the held entries. The caller must let them time out (C3). */
  public synchronized List<Proposal> detachHeld() {
    List<Proposal> proposals =
        held.stream().map(CommittedEntry::proposal).filter(Objects::nonNull).toList();
    held.replaceAll(each -> new CommittedEntry(each.index(), each.term(), each.payload(), null));
    return proposals;
  }

  /** Drops all further proposals with {@code reason}. Null stops the dropping. */
  public synchronized void drop(@Nullable DropReason reason) {
    dropping = reason;
  }

  /** Drops all further membership changes with {@code reason}. Null stops the dropping. */
  public synchronized void dropChanges(@Nullable DropReason reason) {
    droppingChanges = reason;
  }

  /** Reports this member as the leader if {@code self} is true, and no leader otherwise. */
  @ActsAs("apply")
  public synchronized void leads(boolean self) {
    followed = 0;
    machine()
        .leadership(self ? new Leadership(term, memberId, true) : new Leadership(term, 0, false));
  }

  /** Reports that another member leads. */
  @ActsAs("apply")
  public synchronized void follow(long leader) {
    followed = leader;
    machine().leadership(new Leadership(++term, leader, false));
  }

  /** Makes the status show another leader, without telling the state machine. */
  public synchronized void deposeUnnoticed() {
    deposed = true;
  }

  /** Confirms no further read. */
  public synchronized void cutOff() {
    isCutOff = true;
  }

  /** Fails the next request for a read index, as an election does. */
  public synchronized void electDuringNextRead() {
    isElecting = true;
  }

  /** Reports how long a member has been silent. */
  public synchronized void silence(long member, Duration duration) {
    silences.put(member, duration);
  }

  /** Reports the index that a member has acknowledged. */
  public synchronized void acknowledge(long member, long index) {
    acknowledged.put(member, index);
  }

  @Override
  @ActsAs("apply")
  public synchronized void start(StateMachine machine) {
    this.machine = machine;
    long applied = machine.appliedPoint().index();
    for (Entry entry : log) {
      if (entry.index() <= applied) {
        continue;
      }
      CommittedEntry committed =
          new CommittedEntry(entry.index(), entry.term(), entry.payload(), null);
      if (entry.change() != null) {
        machine.applyChange(committed, entry.change());
      } else {
        machine.apply(List.of(committed));
      }
    }
    machine.leadership(new Leadership(term, memberId, true));
    commit(Bytes.EMPTY, null);
  }

  @Override
  public synchronized void propose(Proposal proposal) {
    if (stopped) {
      proposal.dropped(DropReason.STOPPED);
    } else if (dropping != null) {
      proposal.dropped(dropping);
    } else {
      commit(proposal.payload(), proposal);
    }
  }

  /** Commits an entry as if another member had proposed it. */
  public synchronized void commit(Bytes payload) {
    commit(payload, null);
  }

  private void commit(Bytes payload, @Nullable Proposal proposal) {
    long index = log.size() + 1L;
    log.add(new Entry(index, term, payload, null));
    held.add(new CommittedEntry(index, term, payload, proposal));
    machine().committed(index, payload);
    if (!hold) {
      applyHeld();
    }
  }

  @ActsAs("apply")
  private void applyHeld() {
    List<CommittedEntry> batch = List.copyOf(held);
    held.clear();
    if (!batch.isEmpty()) {
      machine().apply(batch);
    }
  }

  @Override
  @ActsAs("apply")
  public synchronized void proposeChange(ConfigurationChange change, Proposal proposal) {
    if (droppingChanges != null) {
      proposal.dropped(droppingChanges);
      return;
    }
    long index = log.size() + 1L;
    log.add(new Entry(index, term, Bytes.EMPTY, change));
    applyHeld();
    machine().applyChange(new CommittedEntry(index, term, Bytes.EMPTY, proposal), change);
  }

  @Override
  public synchronized CompletionStage<Long> readIndex() {
    if (isElecting) {
      isElecting = false;
      return CompletableFuture.failedFuture(
          new ConsensusException(ConsensusException.Kind.LEADER_CHANGED, "the test has elected"));
    }
    if (isCutOff) {
      return CompletableFuture.failedFuture(
          new ConsensusException(ConsensusException.Kind.TIMED_OUT, "the test has cut it off"));
    }
    return stopped
        ? CompletableFuture.failedFuture(
            new ConsensusException(ConsensusException.Kind.STOPPED, "the test has stopped it"))
        : CompletableFuture.completedFuture((long) log.size());
  }

  @Override
  public synchronized long tryReadIndex() {
    return stopped || isCutOff || isElecting ? NO_INDEX : log.size();
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    return CompletableFuture.failedFuture(
        new ConsensusException(
            ConsensusException.Kind.TRANSFER_REFUSED, "there is no other member to lead"));
  }

  @Override
  public synchronized long acknowledgedIndex(long member) {
    return acknowledged.getOrDefault(member, 0L);
  }

  @Override
  public synchronized ConsensusStatus status() {
    AppliedPoint applied = machine().appliedPoint();
    // Most tests have no entry that founds a cluster, so this member is always included.
    Configuration members =
        applied.configuration().equals(Configuration.EMPTY)
            ? new Configuration(List.of(memberId), List.of())
            : applied.configuration();
    Leadership leadership =
        deposed
            ? new Leadership(term + 1, memberId + 1, false)
            : new Leadership(term, followed == 0 ? memberId : followed, followed == 0);
    return new ConsensusStatus(leadership, log.size(), applied.index(), members);
  }

  @Override
  public synchronized void stop() {
    stopped = true;
  }

  public StateMachine machine() {
    if (machine == null) {
      throw new IllegalStateException("start comes first");
    }
    return machine;
  }

  /** An engine that passes for one with a shared log. */
  static final class OnSharedLog extends InlineConsensus implements SharedLogConsensus {
    OnSharedLog(long memberId, List<Entry> log) {
      super(memberId, log);
    }

    @Override
    public synchronized long silentNanos(long member) {
      return super.silences.getOrDefault(member, Duration.ZERO).toNanos();
    }

    @Override
    public long branch() {
      return 0;
    }

    @Override
    public CompletionStage<Void> distrustSnapshot() {
      return CompletableFuture.allOf();
    }
  }
}
