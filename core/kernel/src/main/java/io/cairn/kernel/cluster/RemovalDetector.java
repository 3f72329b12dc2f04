// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.State;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Detects that this member has been removed from its cluster. Normally the member applies its own
 * removal. A member that was removed while it was down cannot do that, because its peers refuse its
 * connections. Such a member asks the peers whether it still belongs to the cluster.
 *
 * <p>The members that a {@link Takeover} has removed may be a majority, and elect a leader. So
 * every member also asks the peers that are not connected, and does so once before it serves. It
 * asks at the addresses of those removed members too, because one may have taken over as well.
 *
 * <p>A member with a shared log always finds its removal in the log. It asks no peer, because the
 * peer might use a copy of that log.
 */
@ThreadSafe
public final class RemovalDetector implements MemberRegistry.Listener {
  /**
   * How long a member keeps running after applying its own removal. The delay lets the other
   * members learn that the removal was applied.
   */
  private static final long LINGER_NANOS = 1_000_000_000;

  private final KernelOptions options;
  private final ServiceContext context;
  private final long incarnation;
  private final MemberRegistry members;
  private final MemberStatus memberStatus;
  private final PeerNetwork network;
  private final Scheduler scheduler;
  private final Lane lane;
  private final boolean sharesLog;

  /**
   * How long a member without a leader waits before it asks the others whether it has been removed.
   * This is also the timeout of each such request.
   */
  private final long askAfterNanos;

  private final CompletableFuture<Departure> departed = new CompletableFuture<>();

  // This state is accessed only on the detector's lane.
  private boolean stopped;

  /** Creates a detector that runs on the background lane. */
  public RemovalDetector(
      ServiceContext context, MemberRegistry members, PeerNetwork network, long incarnation) {
    this.context = context;
    this.incarnation = incarnation;
    this.options = context.options();
    this.members = members;
    this.memberStatus = context.memberStatus();
    this.network = network;
    this.scheduler = context.scheduler();
    this.lane = context.background();
    this.sharesLog = context.consensus() instanceof SharedLogConsensus;
    this.askAfterNanos = Math.max(LINGER_NANOS, electionNanos());
  }

  /** Starts checking whether this member has been removed. */
  public void start() {
    changed(Membership.EMPTY, members.membership());
    if (!sharesLog) {
      // The first election after a start takes at least twice as long, if a peer is not connected.
      var _ = scheduler.after(electionNanos() / 4, lane, this::checkForTakeover);
      checkAfter(askAfterNanos);
    }
  }

  /**
   * Returns a future that completes when the peers that are not connected have had the chance to
   * report a takeover. It does not complete if they have reported one.
   */
  public CompletableFuture<Void> confirm() {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    lane.execute(() -> confirm(confirmed));
    return confirmed;
  }

  private void confirm(CompletableFuture<Void> confirmed) {
    if (stopped || departed.isDone()) {
      return;
    }
    var _ =
        ask(member -> !sharesLog && !isConnected(member.id()), false)
            .thenAccept(survey -> {
              if (survey.descriptions().values().stream().anyMatch(this::isTakingOver)) {
                var _ = scheduler.after(electionNanos() / 4, lane, () -> confirm(confirmed));
              } else if (!departed.isDone()) {
                confirmed.complete(null);
              }
            });
  }

  private boolean isTakingOver(ClusterDescription peer) {
    return peer.clusterId() == options.clusterId()
        && peer.standing().filter(standing -> standing.attempt() != 0).isPresent();
  }

  private long electionNanos() {
    return options.electionMillis() * 1_000_000L;
  }

  /** Stops checking whether this member has been removed. */
  public void stop() {
    lane.execute(() -> stopped = true);
  }

  /**
   * Returns a future that completes, on a lane, when this member has been removed and must stop.
   */
  public CompletableFuture<Departure> departed() {
    return departed;
  }

  @Override
  public void changed(Membership before, Membership after) {
    if (after.isRemoved(options.memberId()) && !before.isRemoved(options.memberId())) {
      leaveLater();
    }
  }

  private void leaveLater() {
    var _ = scheduler.after(LINGER_NANOS, lane, this::leaveOnceReplaced);
  }

  /**
   * Stops this removed member once its vote is not needed, that is, once another member is the
   * leader or has applied the removal. Stopping earlier could block an election, because each peer
   * counts this member as a voter until that peer applies the removal.
   */
  private void leaveOnceReplaced() {
    if (stopped || departed.isDone()) {
      return;
    }
    long leader = memberStatus.leadership().leader();
    if (sharesLog || (leader != 0 && leader != options.memberId())) {
      departed.complete(Departure.REMOVED);
      return;
    }
    if (leader == 0) {
      var _ = ask(_ -> true, true);
    }
    leaveLater();
  }

  private void checkAfter(long nanos) {
    var _ = scheduler.after(nanos, lane, this::check);
  }

  private void checkForTakeover() {
    if (!stopped) {
      var _ = ask(member -> !isConnected(member.id()), false);
    }
  }

  private void check() {
    if (stopped || departed.isDone()) {
      return;
    }
    boolean isAlone = memberStatus.leadership().leader() == 0 && !isAcceptedByMajority();
    var _ = ask(member -> isAlone || !isConnected(member.id()), isAlone);
    checkAfter(askAfterNanos);
  }

  /**
   * Whether this member and the voters that accept its connections are a majority. Their election
   * then decides. A single peer may run on the directory of a former cluster with the same ID.
   */
  private boolean isAcceptedByMajority() {
    List<Member> voters = members.membership().voters();
    long accepting =
        voters.stream()
            .map(Member::id)
            .filter(id -> id == options.memberId() || isConnected(id))
            .count();
    return accepting > voters.size() / 2;
  }

  private boolean isConnected(long member) {
    return network.connectedNanos(member) != PeerNetwork.DISCONNECTED;
  }

  /**
   * Asks some of the other members. A failed request does not show that this member was removed.
   *
   * @param trustsIds whether a removal counts although it does not name this data directory
   */
  private CompletableFuture<Survey> ask(Predicate<Member> whom, boolean trustsIds) {
    Membership known = members.membership();
    List<String> urls =
        (known.members().isEmpty() ? options.cluster().joinedMembers() : known.members())
            .stream()
                .filter(member -> member.id() != options.memberId() && whom.test(member))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    Stream<String> former =
        members.forcedRemovals().values().stream()
            .map(ForcedRemoval::peerUrl)
            .filter(url -> known.members().stream().noneMatch(own -> own.peerUrls().contains(url)));
    return Survey.of(
        network,
        Stream.concat(urls.stream(), former).distinct().toList(),
        askAfterNanos,
        peer -> judge(peer, trustsIds));
  }

  private void judge(ClusterDescription peer, boolean trustsIds) {
    if (peer.clusterId() != options.clusterId()) {
      return;
    }
    long takeover = ForcedRemoval.findLatest(members.forcedRemovals());
    if (takeover != 0 && !peer.membership().isRemoved(takeover)) {
      // The peer's history lacks this one's takeover. The later one is the operator's last choice.
      if (ForcedRemoval.findLatest(peer.forcedRemovals()) > takeover) {
        departed.complete(Departure.FORKED);
      }
      return;
    }
    if (!peer.membership().isRemoved(options.memberId())) {
      return;
    }
    ForcedRemoval forced = peer.forcedRemovals().get(options.memberId());
    if (forced != null && forced.incarnation() == incarnation) {
      State state = context.statePublisher().state();
      long committed =
          Math.max(state.appliedIndex(), context.consensus().status().committedIndex());
      boolean isKept = forced.keeps(new Position(state.appliedTerm(), committed));
      departed.complete(isKept ? Departure.SUPERSEDED : Departure.FORKED);
    } else if (trustsIds) {
      departed.complete(Departure.REMOVED);
    }
  }
}
