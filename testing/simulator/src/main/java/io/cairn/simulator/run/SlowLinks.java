// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.KernelDecisions;
import io.cairn.simulator.cluster.LeadershipRule;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.Bottleneck;
import io.cairn.simulator.environment.Bottleneck.Excess;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.environment.SimulatedNetwork.Wire;
import io.cairn.simulator.history.Call;
import io.cairn.simulator.run.Fault.Slow.Trouble;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Slows some links under a load of large writes, and checks who leads (L13 to L15). All durations
 * count election timeouts.
 */
@OnLane("simulation")
final class SlowLinks {
  /** How long the links are slow. */
  static final int TROUBLE = 24;

  /** The time between two troubles, which outlasts the members' pause after a replacement. */
  static final int CALM = 64;

  /** The bytes that the load writes in an election timeout. */
  static final int LOAD_BYTES = 64 << 10;

  /** When a leader must have been replaced whose links get twice their bandwidth, or more. */
  private static final int REPLACED = 12;

  /** The delay from which the log is late, even if one large entry may be the cause. */
  private static final int LATE = 3;

  /** How long a small write may then take. */
  private static final int WRITE = 2;

  private static final int PARTS_PER_ELECTION = 50;
  private static final int READS_PER_ELECTION = 20;

  private final SimulatedCluster cluster;
  private final SimulatedNetwork network;
  private final long electionNanos;
  private boolean isOver;

  SlowLinks(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network();
    this.electionNanos = cluster.knobs().electionMillis() * 1_000_000L;
  }

  void strike(SimulatedMember member, Fault.Slow slow) {
    SimulatedMember leader = cluster.leader();
    if (leader == null || !members().stream().allMatch(SimulatedMember::isUp)) {
      return;
    }
    cluster.reached().count("slow links");
    boolean hasOneLink = slow.trouble() == Trouble.ONE_LINK || slow.trouble() == Trouble.DISTANCE;
    SimulatedMember victim = hasOneLink && member == leader ? another(leader) : member;
    apply(slow, leader, victim);
    after(TROUBLE, network::heal);

    List<Long> voters = cluster.invariants().configuration().voters();
    List<SimulatedMember> others =
        members().stream().filter(each -> each != victim && voters.contains(each.id())).toList();
    if (slow.trouble() == Trouble.LONG_MESSAGE) {
      load(leader, LOAD_BYTES / 2);
      requireSameTerm("a long message ends the term");
      cluster.reached().count(LeadershipRule.SIGN_OF_LIFE.text());
      return;
    }
    if (slow.trouble() == Trouble.DISTANCE) {
      members().forEach(this::keepReading);
    } else {
      // A leader that is replaced behind slow links may not learn of it for long.
      keepReading(leader);
      keepWriting(slow.writes());
    }
    if (slow.trouble() == Trouble.ALL_UPLINKS) {
      requireFewReplacements(slow.excess());
    } else if (others.size() > voters.size() / 2) {
      requireWrites(others, victim == leader ? timeToReplace(slow) : 0);
      if (victim != leader) {
        requireSameTerm("the term ends, although a majority is served");
      }
    }
  }

  /** Cancels all further checks. */
  void end() {
    isOver = true;
  }

  /**
   * A load of <i>k</i> times the bandwidth needs <i>k</i> / (<i>k</i> − 1) timeouts for each
   * timeout of delay. The leader's own writes do not pass its downlink, so <i>k</i> can be below 2.
   */
  private int timeToReplace(Fault.Slow slow) {
    int count = members().size();
    int passing = slow.overload() * (slow.trouble() == Trouble.DOWNLINK ? count - 1 : count);
    return REPLACED
        + Math.max(0, Math.ceilDiv(LATE * passing, Math.max(1, passing - count)) - 2 * LATE);
  }

  private void apply(Fault.Slow slow, SimulatedMember leader, SimulatedMember victim) {
    int followers = members().size() - 1;
    int share = LOAD_BYTES / slow.overload();
    switch (slow.trouble()) {
      case UPLINK ->
          narrow(slow, victim == leader ? followers * share : share, (from, _) -> from == victim);
      case DOWNLINK -> narrow(slow, share, (_, to) -> to == victim);
      case ONE_LINK -> narrow(slow, share, (from, to) -> from == leader && to == victim);
      case ALL_UPLINKS -> narrowAll(slow, followers * share);
      // The message takes one and a half timeouts. A policer halves the bandwidth, and by chance
      // does so unevenly.
      case LONG_MESSAGE ->
          narrowAll(slow, followers * LOAD_BYTES / (slow.excess() == Excess.POLICER ? 1 : 3));
      case DISTANCE -> {
        Wire far = Wire.distant(slow.overload() * electionNanos / 10);
        network.wire(leader.id(), victim.id(), far);
        network.wire(victim.id(), leader.id(), far);
      }
    }
  }

  private void narrowAll(Fault.Slow slow, int bytesPerElection) {
    members().forEach(each -> narrow(slow, bytesPerElection, (from, _) -> from == each));
  }

  private void narrow(
      Fault.Slow slow, int bytesPerElection, BiPredicate<SimulatedMember, SimulatedMember> links) {
    Bottleneck shared =
        new Bottleneck(
            network,
            slow.excess(),
            bytesPerElection / PARTS_PER_ELECTION,
            electionNanos / PARTS_PER_ELECTION);
    for (SimulatedMember from : members()) {
      for (SimulatedMember to : members()) {
        if (from != to && links.test(from, to)) {
          network.narrow(from.id(), to.id(), shared);
        }
      }
    }
  }

  /** Writes through each member in turn, without waiting for the responses. */
  private void keepWriting(int writesPerElection) {
    List<SimulatedMember> all = members();
    for (int i = 0; i < TROUBLE * writesPerElection; i++) {
      SimulatedMember through = all.get(i % all.size());
      after((double) i / writesPerElection, () -> load(through, LOAD_BYTES / writesPerElection));
    }
  }

  /**
   * A read that finds a round of confirmation in flight waits for the next, and so takes longer.
   */
  private void keepReading(SimulatedMember member) {
    for (int i = 0; i < TROUBLE * READS_PER_ELECTION; i++) {
      after((double) i / READS_PER_ELECTION, () -> member.call(0, () -> read(member)));
    }
  }

  private void read(SimulatedMember member) {
    RangeRequest range = RangeRequest.of(KeyRange.single(Bytes.utf8("~small")));
    KernelDecisions decisions = cluster.kernelDecisions();
    long calledAt = decisions.now();
    var _ =
        member
            .kernel()
            .kv()
            .range(Caller.LOCAL, range)
            .thenAccept(found -> decisions.answers(member, new Call.Range(range), calledAt, found));
  }

  private void requireWrites(List<SimulatedMember> wellConnected, int from) {
    for (int time = from; time < TROUBLE - WRITE; time++) {
      SimulatedMember through = wellConnected.get(time % wellConnected.size());
      String what =
          "a write at %s fails, %d timeouts after links became slow".formatted(through, time);
      after(
          time,
          () -> {
            CompletableFuture<?> written = write(through, "small", 1);
            after(
                WRITE,
                () -> {
                  if (!written.isDone()) {
                    fail("L13", what);
                  }
                });
          });
    }
  }

  private void requireSameTerm(String otherwise) {
    long term = newestTerm();
    after(
        TROUBLE,
        () -> {
          if (newestTerm() > term) {
            fail("L14", otherwise);
          }
        });
  }

  /**
   * The second replacement allows for a member that had not found its log late at the first. A long
   * queue has no bound, so it may hold back all messages to a follower for a timeout. Any Raft then
   * elects another leader, whatever the pause.
   */
  private void requireFewReplacements(Excess excess) {
    long before = cluster.invariants().countLedTerms();
    long silences = countSilences();
    after(
        TROUBLE,
        () -> {
          boolean isExempt = excess == Excess.LONG_QUEUE && countSilences() > silences;
          if (!isExempt && cluster.invariants().countLedTerms() > before + 2) {
            fail("L15", "leadership keeps moving under a load that congests any leader");
          }
        });
  }

  private long countSilences() {
    return cluster.reached().counts().getOrDefault(LeadershipRule.SILENCE.text(), 0L);
  }

  /** The load's own writes may fail. */
  private void load(SimulatedMember member, int bytes) {
    var _ = write(member, "load", bytes);
  }

  /** The result completes only if the write succeeds. */
  private CompletableFuture<?> write(SimulatedMember member, String key, int bytes) {
    CompletableFuture<Object> written = new CompletableFuture<>();
    PutRequest put = PutRequest.of(Bytes.utf8("~" + key), Bytes.of(new byte[bytes]));
    member.call(
        0,
        () -> {
          var _ = member.kernel().kv().put(Caller.LOCAL, put).thenAccept(written::complete);
        });
    return written;
  }

  private long newestTerm() {
    return members().stream().mapToLong(each -> each.status().leadership().term()).max().orElse(0);
  }

  private List<SimulatedMember> members() {
    return List.copyOf(cluster.members().values());
  }

  private SimulatedMember another(SimulatedMember leader) {
    return members().stream().filter(each -> each != leader).findFirst().orElseThrow();
  }

  private void after(double elections, Runnable task) {
    var _ =
        cluster
            .queue()
            .after(
                (long) (elections * electionNanos),
                "slow links",
                () -> {
                  if (!isOver) {
                    task.run();
                  }
                });
  }

  private void fail(String rule, String what) {
    cluster.found(new InvariantFailure(rule, what + "; " + cluster));
  }
}
