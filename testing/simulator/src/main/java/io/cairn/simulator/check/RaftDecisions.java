// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Recovered;
import io.cairn.spi.environment.OnLane;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the decisions of Raft cores around a change of leader: rules D1 to D5 in
 * docs/internals/simulator.md.
 *
 * <p>A wrong vote or an unconfirmed read does harm only if several other things go wrong at the
 * same time. These checks report the wrong decision at once, even if no harm follows. The checks
 * see only the effects of each step. A step may process several inputs, so the checks cannot tell
 * whether a decision was made before or after the step changed the state.
 */
@OnLane("simulation")
public final class RaftDecisions {
  /** The term and index of a log's last entry. */
  private record Position(long term, long index) {
    boolean isBehind(Position other) {
      return term != other.term ? term < other.term : index < other.index;
    }
  }

  private record Campaign(long candidate, long term) {}

  /**
   * The start of a read.
   *
   * @param step the step count, summed over all cores, when the read started
   * @param commit the highest commit index of any leader when the read started
   */
  public record ReadStart(long step, long commit) {}

  /** The state of one member's process. */
  private static final class CoreProcess {
    private Position last;
    private Configuration configuration;

    /** The member's Raft role; null before the core's first step. */
    private @Nullable RoleView role;

    /** The index of the first entry that the member appended after it became leader. */
    private long firstOfTerm;

    /** Maps each term to the candidate that the member voted for. */
    private final Map<Long, Long> votes = new TreeMap<>();

    CoreProcess(Position last, Configuration configuration) {
      this.last = last;
      this.configuration = configuration;
    }

    boolean leadsIn(long term) {
      return role != null && role.kind() == RoleKind.LEADER && role.term() == term;
    }
  }

  private final Consumer<Violation> found;
  private final Map<Long, CoreProcess> processes = new TreeMap<>();

  // This map is never iterated, so its order does not matter.
  private final Map<Campaign, Position> candidates = new HashMap<>();
  private final Map<Campaign, Set<Long>> voters = new HashMap<>();

  /** For each member and term, the last step in which the member sent a message. */
  private final Map<Long, NavigableMap<Long, Long>> sent = new TreeMap<>();

  /** Maps each configuration to the last step in which a leader used it. */
  private final Map<Configuration, Long> ledWith = new LinkedHashMap<>();

  private long steps;
  private long commit;

  /** Creates a checker that reports wrong decisions to {@code found}. */
  public RaftDecisions(Consumer<Violation> found) {
    this.found = found;
  }

  /** Records that the core of a member has started. */
  public void started(long member, Recovered recovered) {
    List<Entry> entries = recovered.entries();
    Position last =
        entries.isEmpty()
            ? new Position(recovered.appliedTerm(), recovered.applied())
            : new Position(entries.getLast().term(), entries.getLast().index());
    processes.put(member, new CoreProcess(last, recovered.configuration()));
  }

  /** Checks the effects that a Raft core produced in one step. */
  public void stepped(RaftCore core, Effects effects) {
    steps++;
    CoreProcess process = process(core.self());
    RoleView role = effects.role();
    Position before = process.last;
    Persist persist = effects.persist();
    if (persist != null && !persist.entries().isEmpty()) {
      Entry last = persist.entries().getLast();
      process.last = new Position(last.term(), last.index());
    } else if (persist != null && persist.snapshot() != null) {
      process.last = new Position(persist.snapshot().term(), persist.snapshot().index());
    }
    for (Effects.Outgoing outgoing : effects.send()) {
      sends(process, outgoing.message(), before.equals(process.last));
    }
    if (role.kind() == RoleKind.LEADER) {
      leads(process, core, effects);
    } else if (process.role != null && role.commit() > commit) {
      violated(
          "D3",
          "member %d commits entry %d, but leaders have committed only %d"
              .formatted(core.self(), role.commit(), commit));
    }
    // Update the highest commit index even on a core's first step, because the initial members
    // start with entries that are already committed.
    commit = Math.max(commit, role.commit());
    process.role = role;
    process.configuration = core.configuration();
  }

  private void sends(CoreProcess process, Message message, boolean isLogUnchanged) {
    Message.Header header = message.header();
    sent.computeIfAbsent(header.from(), _ -> new TreeMap<>()).put(header.term(), steps);
    if (message instanceof Message.VoteRequest request && !request.pre()) {
      Position claimed = new Position(request.lastTerm(), request.lastIndex());
      if (isLogUnchanged && !claimed.equals(process.last)) {
        violated(
            "D1",
            "the log of a candidate ends at %s, but it sends %s".formatted(process.last, request));
      }
      // A member may campaign twice in the same term, if it crashed before that term was durable.
      candidates.merge(
          new Campaign(header.from(), header.term()),
          claimed,
          (one, other) -> one.isBehind(other) ? other : one);
      votes(process, header.from(), new Campaign(header.from(), header.term()));
    } else if (message instanceof Message.VoteResponse vote && vote.granted() && !vote.pre()) {
      Campaign campaign = new Campaign(header.to(), header.term());
      Position candidate = candidates.get(campaign);
      if (isLogUnchanged && candidate != null && candidate.isBehind(process.last)) {
        violated(
            "D1",
            "member %d with a log up to %s votes for %s with a log up to %s"
                .formatted(header.from(), process.last, campaign, candidate));
      }
      votes(process, header.from(), campaign);
    }
  }

  private void votes(CoreProcess process, long voter, Campaign campaign) {
    Long other = process.votes.put(campaign.term(), campaign.candidate());
    if (other != null && other != campaign.candidate()) {
      violated(
          "D1",
          "member %d votes for %s after voting for member %d".formatted(voter, campaign, other));
    }
    voters.computeIfAbsent(campaign, _ -> new TreeSet<>()).add(voter);
  }

  private void leads(CoreProcess process, RaftCore core, Effects effects) {
    long self = core.self();
    RoleView role = effects.role();
    List<Entry> appended = effects.persist() == null ? List.of() : effects.persist().entries();
    ledWith.put(process.configuration, steps);
    ledWith.put(core.configuration(), steps);
    if (!process.leadsIn(role.term())) {
      Set<Long> votes = voters.getOrDefault(new Campaign(self, role.term()), Set.of());
      LongPredicate voted = member -> member == self || votes.contains(member);
      if (!isQuorum(process.configuration, voted) && !isQuorum(core.configuration(), voted)) {
        violated(
            "D2",
            "member %d leads term %d with the votes of %s in %s"
                .formatted(self, role.term(), votes, core.configuration()));
      }
      process.firstOfTerm =
          appended.stream()
              .filter(entry -> entry.term() == role.term())
              .mapToLong(Entry::index)
              .findFirst()
              .orElse(process.last.index() + 1);
    } else if (role.commit() < process.firstOfTerm
        && (!effects.reads().isEmpty()
            || effects.send().stream()
                .anyMatch(out -> out.message() instanceof Message.ReadIndexResponse)
            || appended.stream().anyMatch(entry -> entry.kind() == EntryKind.CONFIGURATION))) {
      violated(
          "D4",
          ("member %d serves a read or changes the membership before it has committed entry %d,"
                  + " the first of its term %d")
              .formatted(self, process.firstOfTerm, role.term()));
    }
  }

  /** Records that a read starts now. */
  public ReadStart readStarts() {
    return new ReadStart(steps, commit);
  }

  /**
   * Checks the read index that a member returns. The index is safe only if a quorum was still in
   * this member's term after the read started. The member itself counts toward that quorum. Another
   * member counts if it has sent a message in the same term since the read started.
   */
  public void readAnswered(long member, ReadStart start, long index) {
    CoreProcess process = processes.get(member);
    if (process == null || process.role == null) {
      return; // The consensus engine does not expose a core.
    }
    long term = process.role.term();
    if (process.leadsIn(term) && process.configuration.isSoleVoter(member)) {
      return; // A sole voter needs no confirmation, and its read index may omit unapplied entries.
    }
    if (index < start.commit()) {
      violated(
          "D5",
          "member %d gives the read index %d, but entry %d was committed before the read"
              .formatted(member, index, start.commit()));
    }
    LongPredicate confirmed = other -> other == member || hasSent(other, term, start.step());
    if (ledWith.entrySet().stream()
        .noneMatch(led -> led.getValue() > start.step() && isQuorum(led.getKey(), confirmed))) {
      violated(
          "D5",
          ("member %d serves a read in term %d, but no quorum has sent a message since the read"
                  + " started")
              .formatted(member, term));
    }
  }

  private boolean hasSent(long member, long termMax, long afterStep) {
    NavigableMap<Long, Long> byTerm = sent.get(member);
    return byTerm != null
        && byTerm.headMap(termMax, true).descendingMap().values().stream()
            .anyMatch(step -> step > afterStep);
  }

  private static boolean isQuorum(Configuration configuration, LongPredicate counts) {
    int count = 0;
    for (int i = 0; i < configuration.voterCount(); i++) {
      count += counts.test(configuration.voter(i)) ? 1 : 0;
    }
    return 2 * count > configuration.voterCount();
  }

  private CoreProcess process(long member) {
    return Objects.requireNonNull(processes.get(member));
  }

  private void violated(String rule, String what) {
    found.accept(new Violation(rule, what));
  }
}
