// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.simulator.check.RaftDecisions;
import io.cairn.spi.environment.OnLane;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Checks the invariants I2, I3 and I6, and the obligations O1 to O3 of the code that drives the
 * Raft core. This class observes the effects of all Raft cores, the data that becomes durable, and
 * the messages that are sent. The invariants and obligations are defined in
 * docs/internals/simulator.md.
 */
@OnLane("simulation")
public final class LogInvariants {
  private record Place(long index, long term) {}

  /** An entry, and the term of the preceding entry. */
  private record Known(Entry entry, long previousTerm) {}

  private final EventQueue queue;
  private final RaftDecisions decisions;
  private final BiConsumer<RaftCore, Effects> afterStep;
  // This map is never iterated, so its order does not matter.
  private final Map<Place, Known> entries = new HashMap<>();
  private final Map<Long, Watched> members = new TreeMap<>();
  private final List<Long> committedTerms = new ArrayList<>(List.of(0L));

  /** The term of the leader that committed each entry. */
  private final List<Long> committedIn = new ArrayList<>(List.of(0L));

  LogInvariants(
      EventQueue queue, RaftDecisions decisions, BiConsumer<RaftCore, Effects> afterStep) {
    this.queue = queue;
    this.decisions = decisions;
    this.afterStep = afterStep;
  }

  private static void check(boolean holds, String invariant, Supplier<String> what) {
    if (!holds) {
      throw new InvariantFailure(invariant, what.get());
    }
  }

  /** Creates the log observer for a member. The observer lasts across all the member's restarts. */
  Watched watch(SimulatedMember member) {
    Watched watched = new Watched(member);
    members.put(member.id(), watched);
    return watched;
  }

  private long committedTerm(long index) {
    return index < committedTerms.size() ? committedTerms.get((int) index) : ModelLog.NONE;
  }

  /** The observer of one member, across all its restarts. */
  final class Watched implements CoreObserver {
    private record Sync(long token, long atNanos) {}

    private final SimulatedMember member;

    /** The entries that survive a crash, provided that the disk stays intact. */
    private final ModelLog durable = new ModelLog();

    /**
     * The durable entries that the member had just before its directory was wiped or rolled back.
     */
    private final ModelLog promised = new ModelLog();

    /** Maps each peer to its restart count, as durably recorded by this member. */
    private final Map<Long, Long> boots = new TreeMap<>();

    private HardState durableState = HardState.INITIAL;

    /**
     * The cluster configuration as of this member's last Raft step. The configuration also records
     * which data directory belongs to each member.
     */
    private Configuration configuration = Configuration.EMPTY;

    /** Whether the consensus engine supports observers. If it does not, nothing is checked. */
    private boolean seen;

    // The entries appended since the member's process last started.
    private final ModelLog appended = new ModelLog();
    private final Deque<Persist> pending = new ArrayDeque<>();
    private final Deque<Sync> syncs = new ArrayDeque<>();
    private long durableToken;
    private long askedToken;
    private long commit;
    private long leadsInTerm;

    private Watched(SimulatedMember member) {
      this.member = member;
    }

    /**
     * Records that the process has exited. Entries that were not durable may or may not be
     * recovered.
     */
    void ended() {
      settle();
      syncs.clear();
    }

    /**
     * Records that the member's data directory is lost. Other members may still rely on this
     * member's acknowledgements.
     */
    void forgets() {
      promised.become(durable);
      durable.reset(0, 0);
      durableState = HardState.INITIAL;
      pending.clear();
      syncs.clear();
    }

    @Override
    public void remembers(long other, long boot) {
      boots.merge(other, boot, Math::max);
    }

    /** The recorded restart count of another member. */
    long bootsOf(long other) {
      return boots.getOrDefault(other, 0L);
    }

    List<Long> voters() {
      return IntStream.range(0, configuration.voterCount()).mapToObj(configuration::voter).toList();
    }

    boolean knowsDirectoryOf(long other) {
      Configuration.Member known = configuration.find(other);
      return known != null && known.incarnation() != 0;
    }

    @Override
    public void recovered(Recovered recovered) {
      seen = true;
      decisions.started(member.id(), recovered);
      if (!member.isDamaged()) {
        checkFound(recovered);
      }
      if (durable.last() < recovered.applied()
          || durable.base() > recovered.applied()
          || conflictsWith(recovered)) {
        durable.reset(recovered.applied(), recovered.appliedTerm());
      } else {
        durable.cutOffAfter(recovered.applied());
      }
      recovered.entries().forEach(entry -> durable.append(entry.index(), entry.term()));
      durableState = recovered.hardState();
      appended.become(durable);
      pending.clear();
      syncs.clear();
      durableToken = 0;
      askedToken = 0;
      leadsInTerm = 0;
      commit = 0;
    }

    /**
     * Whether a rebuild has installed a snapshot that conflicts with the durable log. They conflict
     * if they have different terms at the snapshot's last index.
     */
    private boolean conflictsWith(Recovered recovered) {
      long index = recovered.applied();
      return index > durable.base()
          && index <= durable.last()
          && durable.term(index) != recovered.appliedTerm();
    }

    /**
     * Checks I4 and I14: recovery must find every durable entry, unless the entry was overwritten.
     */
    private void checkFound(Recovered recovered) {
      HardState found = recovered.hardState();
      check(
          found.term() >= durableState.term(),
          "I4",
          () -> member + " has forgotten term " + durableState.term() + "; it recovered " + found);
      check(
          found.term() > durableState.term()
              || durableState.vote() == 0
              || found.vote() == durableState.vote(),
          "I14",
          () -> member + " has forgotten its vote in " + durableState + "; it recovered " + found);
      // Recovery must normally find all durable entries. But if the log conflicts with the
      // recovered snapshot, the entries after the snapshot can never be committed, so they may be
      // missing.
      long upTo = conflictsWith(recovered) ? recovered.applied() : durable.last();
      for (Persist persist : pending) {
        if (persist.snapshot() != null) {
          upTo = Math.min(upTo, persist.snapshot().index());
        } else if (persist.truncateFrom() != 0) {
          upTo = Math.min(upTo, persist.truncateFrom() - 1);
        }
      }
      long first = recovered.applied() + 1;
      List<Entry> entries = recovered.entries();
      for (long index = Math.max(first, durable.base() + 1); index <= upTo; index++) {
        int at = (int) (index - first);
        if (at >= entries.size() || entries.get(at).term() != durable.term(index)) {
          throw new InvariantFailure(
              "I14",
              ("%s has lost entry %d of term %d; the durable log was %s, but it recovered "
                      + "%d entries after %d")
                  .formatted(
                      member, index, durable.term(index), durable, entries.size(), first - 1));
        }
      }
    }

    @Override
    public void stepped(RaftCore core, Effects effects) {
      decisions.stepped(core, effects);
      afterStep.accept(core, effects);
      configuration = core.configuration();
      RoleView role = effects.role();
      boolean led = leadsInTerm == role.term();
      Persist persist = effects.persist();
      if (persist != null) {
        check(
            !led || persist.truncateFrom() == 0,
            "I2",
            () -> "leader " + member + " truncated its own log");
        check(persist.token() > askedToken, "O2", () -> member + " reuses a token");
        askedToken = persist.token();
        appended.take(persist);
        pending.add(persist);
        persist.entries().forEach(this::appended);
      }
      if (role.kind() == RoleKind.LEADER && !led) {
        leadsInTerm = role.term();
        elected();
      }
      if (role.commit() > commit) {
        commits(core, role, led);
      }
      for (Entry entry : effects.apply()) {
        check(
            entry.index() <= role.commit() && committedTerm(entry.index()) == entry.term(),
            "O3",
            () -> member + " applies an uncommitted entry: " + entry.index());
      }
    }

    /**
     * Checks I2: if two logs have an entry with the same index and term, they are identical up to
     * and including that entry.
     */
    private void appended(Entry entry) {
      Known now = new Known(entry.withoutOrigin(), appended.term(entry.index() - 1));
      Known known = entries.putIfAbsent(new Place(entry.index(), entry.term()), now);
      check(
          known == null
              || (known.entry().equals(entry) && known.previousTerm() == now.previousTerm()),
          "I2",
          () -> member + " appends " + now + " where others have " + known);
    }

    /**
     * Checks I3: a new leader must have every entry that was committed in an earlier term. Entries
     * committed in later terms are not checked. Such entries can exist if the member was suspended,
     * and a newer leader took over before the member learned of its own election.
     */
    private void elected() {
      for (long index = appended.base() + 1; index < committedTerms.size(); index++) {
        if (committedIn.get((int) index) < leadsInTerm
            && committedTerm(index) != appended.term(index)) {
          throw new InvariantFailure("I3", "leader " + member + " lacks committed entry " + index);
        }
      }
    }

    private void commits(RaftCore core, RoleView role, boolean led) {
      long term = appended.term(role.commit());
      if (led && role.kind() == RoleKind.LEADER) {
        check(
            term == role.term(),
            "I6",
            () -> "leader " + member + " commits an entry of term " + term + " by counting");
        isDurable(core.configuration(), role.commit(), term);
      }
      for (long index = commit + 1; index <= role.commit(); index++) {
        long own = appended.term(index);
        if (index == committedTerms.size() && own != ModelLog.NONE) {
          committedTerms.add(own);
          committedIn.add(role.term());
        } else if (own != ModelLog.NONE
            && index < committedTerms.size()
            && committedTerm(index) != own) {
          throw new InvariantFailure(
              "I3", member + " commits a different entry at " + index + " than other members");
        }
      }
      commit = role.commit();
    }

    /**
     * Checks I6: the entry must be durable on a quorum of the voters in the leader's configuration.
     */
    private void isDurable(Configuration configuration, long index, long term) {
      int holders = 0;
      for (int i = 0; i < configuration.voterCount(); i++) {
        Watched voter = members.get(configuration.voter(i));
        if (voter != null) {
          voter.settle();
          ModelLog held = voter.member.hasForgotten() ? voter.promised : voter.durable;
          holders += held.holds(index, term) ? 1 : 0;
        }
      }
      if (holders < configuration.quorum()) {
        throw new InvariantFailure(
            "I6", "entry " + index + " is durable on " + holders + " of " + configuration);
      }
    }

    @Override
    public void synced(long token) {
      check(
          token <= askedToken,
          "O2",
          () -> member + " syncs a persist that was not issued: " + token);
      // The sync may still be in progress in simulated time. In that case, record when it will
      // complete, because a power failure before that time can lose the data.
      syncs.add(new Sync(token, member.life().isInvisible() ? queue.now() : Long.MIN_VALUE));
      settle();
    }

    private void settle() {
      // Check every sync, not just the oldest, because concurrent syncs can complete out of order.
      for (Iterator<Sync> each = syncs.iterator(); each.hasNext(); ) {
        Sync sync = each.next();
        if (sync.atNanos() > queue.eventTime()) {
          continue;
        }
        each.remove();
        durableToken = Math.max(durableToken, sync.token());
        while (!pending.isEmpty() && pending.getFirst().token() <= durableToken) {
          Persist persist = pending.removeFirst();
          durable.take(persist);
          durableState = persist.hardState();
        }
      }
    }

    /** O1: a message acknowledges only state that is durable. */
    @Override
    public void leaves(Effects.Outgoing outgoing) {
      settle();
      Message message = outgoing.message();
      check(
          outgoing.after() <= durableToken,
          "O1",
          () -> member + " sends before its persist is durable: " + message);
      boolean kept =
          switch (message) {
            case Message.VoteRequest request ->
                request.pre() || durableState.term() >= request.header().term();
            case Message.VoteResponse response ->
                response.pre()
                    || !response.granted()
                    || durableState.term() > response.header().term()
                    || durableState.vote() == response.header().to();
            // The acknowledged entries must be durable, unless the member has moved to a later
            // term. A newer leader may then have overwritten them before they were synced. This is
            // safe: to the receiver, it looks as if the acknowledgement was sent before the
            // overwrite and delayed by the network.
            case Message.AppendAccepted accepted ->
                accepted.match() <= durable.last()
                    || durableState.term() > accepted.header().term();
            case Message.AppendRequest _,
                Message.CommitNotice _,
                Message.AppendRejected _,
                Message.Heartbeat _,
                Message.HeartbeatResponse _,
                Message.InstallSnapshot _,
                Message.TimeoutNow _,
                Message.ReadIndexRequest _,
                Message.ReadIndexResponse _,
                Message.StaleTerm _ ->
                true;
          };
      check(
          kept,
          "O1",
          () -> member + " sends a message that its durable state does not support: " + message);
    }

    /**
     * Whether the entry would survive a crash. The result is always true if the consensus engine
     * does not support observers.
     */
    boolean keeps(long index, long term) {
      settle();
      return !seen || durable.holds(index, term);
    }
  }
}
