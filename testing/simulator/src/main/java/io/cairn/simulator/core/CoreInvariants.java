// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.internal.InvariantViolation;
import io.cairn.simulator.check.RaftDecisions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Invariants that must hold after every step, checked with access to all members and their disks.
 * The invariants are numbered as in docs/internals/simulator.md.
 */
final class CoreInvariants {
  private final CoreCluster cluster;
  private final TreeMap<Long, Long> leaders = new TreeMap<>();
  private final TreeMap<String, Long> votes = new TreeMap<>();
  private final TreeMap<String, Entry> entries = new TreeMap<>();
  private final TreeMap<String, Long> precedingTerms = new TreeMap<>();
  private final TreeMap<Long, Entry> committed = new TreeMap<>();

  /** Maps each log index to the term of the leader that first committed that entry. */
  private final TreeMap<Long, Long> committedIn = new TreeMap<>();

  private final TreeMap<String, Long> readsBegun = new TreeMap<>();
  private final Map<String, Integer> reached;
  private final TreeSet<String> acknowledgedOrigins = new TreeSet<>();
  private long acknowledged;

  /**
   * The checker of Raft decisions; null in a copied cluster. The checker's state depends on the
   * order of earlier steps. If copies included the checker, the explorer would not recognize a
   * cluster state that it had already reached by another path.
   */
  private @Nullable RaftDecisions decisions;

  private final TreeMap<String, RaftDecisions.ReadStart> readStarts = new TreeMap<>();

  CoreInvariants(CoreCluster cluster) {
    this(cluster, new TreeMap<>());
    decisions =
        new RaftDecisions(wrong -> check(false, () -> wrong.promise() + " " + wrong.what()));
  }

  private CoreInvariants(CoreCluster cluster, Map<String, Integer> reached) {
    this.cluster = cluster;
    this.reached = reached;
  }

  /** Returns a checker for a copy of the cluster. The coverage counters are shared. */
  CoreInvariants copy(CoreCluster other) {
    CoreInvariants copy = new CoreInvariants(other, reached);
    copy.leaders.putAll(leaders);
    copy.votes.putAll(votes);
    copy.entries.putAll(entries);
    copy.precedingTerms.putAll(precedingTerms);
    copy.committed.putAll(committed);
    copy.committedIn.putAll(committedIn);
    copy.readsBegun.putAll(readsBegun);
    copy.acknowledgedOrigins.addAll(acknowledgedOrigins);
    copy.acknowledged = acknowledged;
    return copy;
  }

  /** Returns the observations that this checker has recorded for use in later checks. */
  List<Object> seen() {
    return List.of(
        Map.copyOf(leaders),
        Map.copyOf(votes),
        Map.copyOf(entries),
        Map.copyOf(precedingTerms),
        Map.copyOf(committed),
        Map.copyOf(committedIn),
        Map.copyOf(readsBegun),
        Set.copyOf(acknowledgedOrigins),
        acknowledged);
  }

  /** Returns how often each rare situation occurred. The counts reveal gaps in test coverage. */
  Map<String, Integer> reached() {
    return reached;
  }

  private void reach(String situation) {
    reached.merge(situation, 1, Integer::sum);
  }

  boolean wasAcknowledged(Object origin) {
    return acknowledgedOrigins.contains(origin.toString());
  }

  void started(CoreMember member, Recovered recovered) {
    if (decisions != null) {
      decisions.started(member.id, recovered);
    }
  }

  void readBegins(String origin) {
    readsBegun.put(origin, acknowledged);
    if (decisions != null) {
      readStarts.put(origin, decisions.readStarts());
    }
  }

  void readable(CoreMember member, String origin, long index) {
    RaftDecisions.ReadStart start = readStarts.remove(origin);
    if (decisions != null && start != null) {
      decisions.readAnswered(member.id, start, index);
    }
    reach("read served");
    check(index >= readsBegun.getOrDefault(origin, 0L), () -> "I9 read " + origin + " is stale");
  }

  /** Called when a message arrives at a member. Messages may arrive in any order. */
  void receives(CoreMember member, Message message) {
    boolean acknowledges =
        message instanceof Message.AppendAccepted || message instanceof Message.HeartbeatResponse;
    long sentIn = message.header().term();
    if (acknowledges
        && member.isUp()
        && member.core().role().kind() == RoleKind.LEADER
        && sentIn < member.core().role().term()
        && leaders.getOrDefault(sentIn, 0L) == member.id) {
      reach("acknowledgement of an earlier term of the same leader");
    }
  }

  void stepped(CoreMember member, Effects effects) {
    RoleView role = effects.role();
    RaftCore core = member.core();
    String name = "n" + member.id;
    if (decisions != null) {
      decisions.stepped(core, effects);
    }
    // I4: terms never decrease.
    check(role.term() >= member.term, () -> "I4 the term of " + name + " decreased");
    check(role.commit() >= member.commit, () -> "I4 the commit index of " + name + " decreased");
    check(core.applied() <= role.commit(), () -> "I4 " + name + " applied beyond commit");
    check(role.commit() <= core.lastIndex(), () -> "I4 " + name + " committed beyond its log");
    Effects.Persist persist = effects.persist();
    if (persist != null) {
      for (Entry entry : persist.entries()) {
        appended(entry, core);
        if (role.kind() == RoleKind.LEADER
            && entry.term() == role.term()
            && entry.kind() == EntryKind.CONFIGURATION) {
          changeAppended(name, core, entry.index());
        }
      }
      check(
          persist.truncateFrom() == 0 || role.kind() != RoleKind.LEADER,
          () -> "I2 leader " + name + " truncated its own log");
      if (persist.truncateFrom() != 0) {
        reach("log cut off");
      }
      if (persist.snapshot() != null) {
        Entry same = member.diskLog.get(persist.snapshot().index());
        check(
            same == null || !member.pending.isEmpty() || same.term() != persist.snapshot().term(),
            () -> "I14 " + name + " discards a log that extends beyond the snapshot it received");
        reach(persist.snapshot().index() > 1 ? "snapshot installed" : "small snapshot installed");
      }
    }
    if (role.kind() == RoleKind.LEADER) {
      // I1: one leader per term.
      Long known = leaders.putIfAbsent(role.term(), member.id);
      check(known == null || known == member.id, () -> "I1 two leaders in term " + role.term());
      if (known == null) {
        reach("leader elected");
        elected(member);
      }
    }
    if (role.kind() == RoleKind.LEADER && role.commit() > member.commit) {
      // I6: a leader commits entries of older terms only indirectly, by committing an entry of its
      // own term.
      check(
          core.window().stream()
              .allMatch(entry -> entry.index() != role.commit() || entry.term() == role.term()),
          () -> "I6 leader " + name + " commits an entry of an older term by counting");
    }
    for (long index = member.commit + 1; index <= role.commit(); index++) {
      committed(member, index);
    }
    for (Entry entry : effects.apply()) {
      if (!member.holdsDurably(entry)) {
        check(
            entry.index() > core.loggedIndex() && entry.kind() == EntryKind.COMMAND,
            () -> "O3 " + name + " treats an unsynced entry as durable");
        reach("applied before it is logged");
      }
    }
    effects.dropped().forEach(dropped -> reach("dropped " + dropped.reason()));
    effects
        .pages()
        .forEach(page ->
            reach(page.to() == member.id ? "entries read back to apply" : "entries read back"));
    member.commit = role.commit();
    member.term = role.term();
  }

  void applied(CoreMember member, Entry entry) {
    Entry known = committed.get(entry.index());
    check(
        entry.equals(known),
        () -> "n" + member.id + " applies a different entry at " + entry.index());
    if (entry.kind() == EntryKind.CONFIGURATION) {
      reach("change applied");
    }
    if (entry.origin() != null && !(entry.origin() instanceof Forwarded)) {
      reach("proposal applied");
      check(
          acknowledgedOrigins.add(entry.origin().toString()), () -> "I10 applied twice: " + entry);
      acknowledged = Math.max(acknowledged, entry.index());
    }
  }

  void sent(CoreMember member, Message message) {
    switch (message) {
      case Message.AppendRejected _ -> reach("append rejected");
      case Message.StaleTerm _ -> reach("stale leader notified");
      case Message.TimeoutNow _ -> reach("leadership handed over");
      default -> {}
    }
    if (message instanceof Message.VoteResponse response && response.granted() && !response.pre()) {
      // I1: a member votes once per term, and the vote survives a crash.
      String key = member.id + "@" + response.header().term();
      Long known = votes.putIfAbsent(key, response.header().to());
      check(known == null || known == response.header().to(), () -> "I1 two votes of n" + key);
      check(
          member.diskState.term() > response.header().term()
              || member.diskState.vote() == response.header().to(),
          () -> "I14 a vote of n" + key + " is not durable");
    }
    if (message instanceof Message.AppendAccepted accepted) {
      check(
          member.diskLog.containsKey(accepted.match())
              || accepted.match() <= Math.max(member.diskCut, member.engine.index()),
          () ->
              "I14 n"
                  + member.id
                  + " acknowledges "
                  + accepted.match()
                  + ", which is not yet durable");
    }
    if (message instanceof Message.VoteRequest request && !request.pre()) {
      check(
          member.diskState.term() >= request.header().term(),
          () -> "O1 n" + member.id + " campaigns in a term that is not yet durable");
    }
  }

  private void appended(Entry entry, RaftCore core) {
    // I2: if two entries have the same index and term, they are identical, and so are all preceding
    // entries.
    String key = entry.index() + ":" + entry.term();
    Entry known = entries.putIfAbsent(key, entry);
    check(known == null || known.equals(entry), () -> "I2 two entries at " + key);
    for (Entry before : core.window()) {
      if (before.index() == entry.index() - 1) {
        Long term = precedingTerms.putIfAbsent(key, before.term());
        check(term == null || term == before.term(), () -> "I2 two histories before " + key);
      }
    }
  }

  /** I5: a membership change is appended only after all earlier changes have been applied. */
  private static void changeAppended(String name, RaftCore core, long index) {
    for (Entry before : core.window()) {
      check(
          before.kind() != EntryKind.CONFIGURATION
              || before.index() <= core.applied()
              || before.index() >= index,
          () -> "I5 leader " + name + " admits a second change while one is unapplied");
    }
  }

  private void elected(CoreMember member) {
    // I3: a leader has every entry committed in earlier terms. Later terms are not checked: a
    // member may learn of its election so late that a newer leader has already committed entries.
    RaftCore core = member.core();
    long term = core.role().term();
    TreeMap<Long, Entry> window = new TreeMap<>();
    member.window().forEach(entry -> window.put(entry.index(), entry));
    for (Entry entry : committed.tailMap(core.applied(), false).values()) {
      check(
          committedIn.getOrDefault(entry.index(), 0L) >= term
              || entry.equals(window.get(entry.index())),
          () -> "I3 leader n" + member.id + " lacks committed entry " + entry.index());
    }
  }

  private void committed(CoreMember member, long index) {
    RaftCore core = member.core();
    Entry entry = null;
    for (Entry candidate : member.window()) {
      entry = candidate.index() == index ? candidate : entry;
    }
    if (entry == null) {
      return; // The entry arrived in a snapshot of committed entries.
    }
    Entry known = committed.putIfAbsent(index, entry);
    check(known == null || known.equals(entry), () -> "I3 two committed entries at " + index);
    if (known == null) {
      committedIn.put(index, core.role().term());
      if (entry.term() < core.role().term()) {
        reach("entry of an older term committed");
      }
      // I6: the entry is durable on a quorum of this leader's configuration.
      Configuration configuration = core.configuration();
      int holders = 0;
      for (int i = 0; i < configuration.voterCount(); i++) {
        CoreMember voter = cluster.members.get(configuration.voter(i));
        holders += voter != null && voter.holdsDurably(entry) ? 1 : 0;
      }
      check(holders >= configuration.quorum(), () -> "I6 " + index + " is not durable on a quorum");
    }
  }

  private static void check(boolean holds, Supplier<String> what) {
    if (!holds) {
      throw new InvariantViolation(what.get());
    }
  }
}
