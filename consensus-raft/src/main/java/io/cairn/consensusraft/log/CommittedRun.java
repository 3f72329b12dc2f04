// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.proposals.ProposalTracker;
import io.cairn.consensusraft.wire.Binding;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of committed entries to be passed to the state machine: either ordinary entries, or
 * one membership change.
 */
public final class CommittedRun {
  /** Holds the cluster configuration as of the last applied entry. */
  @OnLane("apply")
  public static final class Membership {
    // The apply lane writes this field, and any thread may read it. When an entry binds a member to
    // its data directory, this field is updated just before the entry is applied. A reader may
    // therefore see the binding early, which is harmless.
    private volatile Configuration inForce;

    public Membership(Configuration inForce) {
      this.inForce = inForce;
    }

    /** Returns the configuration in force, which may be slightly ahead of the state machine. */
    @OnLane("any")
    Configuration inForce() {
      return inForce;
    }

    /** Replaces the configuration when a snapshot is installed. */
    void replace(Configuration other) {
      inForce = other;
    }
  }

  private final List<CommittedEntry> entries;
  private final @Nullable ConfigurationChange change;
  private final @Nullable Binding binding;
  private final int proposals;
  private final long proposalBytes;

  private CommittedRun(
      List<CommittedEntry> entries,
      @Nullable ConfigurationChange change,
      @Nullable Binding binding,
      int proposals,
      long proposalBytes) {
    this.entries = entries;
    this.change = change;
    this.binding = binding;
    this.proposals = proposals;
    this.proposalBytes = proposalBytes;
  }

  /**
   * Splits committed entries into runs. Consecutive ordinary entries share a run, and each
   * membership change gets its own.
   *
   * @param ownProposals the tracker of this process's proposals
   */
  public static List<CommittedRun> split(List<Entry> entries, ProposalTracker ownProposals) {
    List<CommittedRun> runs = new ArrayList<>(1);
    for (int from = 0; from < entries.size(); ) {
      int to = from + 1;
      if (entries.get(from).kind() == EntryKind.CONFIGURATION) {
        runs.add(ofChange(entries.get(from), ownProposals));
      } else if (entries.get(from).kind() == EntryKind.BINDING) {
        runs.add(ofBinding(entries.get(from), ownProposals));
      } else {
        while (to < entries.size() && !changesMembers(entries.get(to))) {
          to++;
        }
        runs.add(ofCommands(entries.subList(from, to), ownProposals));
      }
      from = to;
    }
    return runs;
  }

  private static boolean changesMembers(Entry entry) {
    return switch (entry.kind()) {
      case CONFIGURATION, BINDING -> true;
      case NOOP, COMMAND -> false;
    };
  }

  private static CommittedRun ofCommands(List<Entry> entries, ProposalTracker ownProposals) {
    List<CommittedEntry> committed = new ArrayList<>(entries.size());
    int proposals = 0;
    long bytes = 0;
    for (Entry entry : entries) {
      Proposal proposal = null;
      if (ownProposals.originOf(entry) instanceof Proposal mine) {
        proposal = mine;
        proposals++;
        bytes += entry.payload().length();
      }
      committed.add(new CommittedEntry(entry.index(), entry.term(), entry.payload(), proposal));
    }
    return new CommittedRun(committed, null, null, proposals, bytes);
  }

  /**
   * Creates a {@code CommittedRun} for an entry that binds a member to its data directory. The
   * state machine receives an empty entry instead.
   */
  private static CommittedRun ofBinding(Entry entry, ProposalTracker ownProposals) {
    var _ = ownProposals.originOf(entry);
    return new CommittedRun(
        List.of(new CommittedEntry(entry.index(), entry.term(), Bytes.EMPTY, null)),
        null,
        Binding.decode(entry.payload()),
        0,
        0);
  }

  private static CommittedRun ofChange(Entry entry, ProposalTracker ownProposals) {
    ConfigurationChange change = ChangeFormat.decode(entry.payload());
    Proposal proposal =
        ownProposals.originOf(entry) instanceof RaftRequests.Change mine ? mine.proposal() : null;
    int proposals = proposal == null ? 0 : 1;
    Bytes payload = change.context();
    return new CommittedRun(
        List.of(new CommittedEntry(entry.index(), entry.term(), payload, proposal)),
        change,
        null,
        proposals,
        proposal == null ? 0 : proposal.payload().length());
  }

  private long lastIndex() {
    return entries.getLast().index();
  }

  /**
   * Applies these entries to the state machine. Call this method on the apply lane, which owns
   * {@code membership}.
   */
  public Input apply(StateMachine machine, Membership membership, Inbox inbox) {
    Input outcome;
    if (binding != null) {
      // This entry binds a member to its data directory. Update the membership first, so that any
      // thread that sees the entry as applied also sees the binding.
      membership.inForce = binding.apply(membership.inForce);
      machine.apply(entries);
      outcome = new Input.ConfigurationApplied(lastIndex(), membership.inForce);
    } else if (change == null) {
      machine.apply(entries);
      outcome = new Input.Applied(lastIndex());
    } else {
      if (machine.applyChange(entries.getFirst(), change)) {
        membership.inForce = ChangeFormat.apply(membership.inForce, change);
      }
      outcome = new Input.ConfigurationApplied(lastIndex(), membership.inForce);
    }
    if (proposals > 0) {
      inbox.leave(proposals, proposalBytes);
    }
    return outcome;
  }
}
