// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.cluster.ClusterDescription.Standing;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.State;
import io.cairn.spi.consensus.AbstainingConsensus;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Detects that this member has been removed from its cluster. Normally the member applies its own
 * removal. A member that was removed while it was down cannot do that, because its peers refuse its
 * connections. Such a member asks the peers whether it still belongs to the cluster.
 *
 * <p>The members that a {@link Takeover} has removed may be a majority, and elect a leader. So a
 * member that a peer refuses as removed {@linkplain AbstainingConsensus abstains} until it has
 * asked why. Every member also asks the peers that are not connected, and does so once before it
 * serves. It asks at the addresses of those removed members too, because one may be a rival.
 *
 * <p>A member with a shared log always finds its removal in the log. It asks no peer, because the
 * peer might use a copy of that log.
 */
@ThreadSafe
final class RemovalDetector implements MemberRegistry.Listener {
  /**
   * How long a member keeps running after applying its own removal. The delay lets the other
   * members learn that the removal was applied.
   */
  private static final long LINGER_NANOS = 1_000_000_000;

  /** A survivor gives the members that it has removed this many of their checks to notice. */
  private static final int NOTICE_CHECKS = 3;

  private final ServiceContext context;
  private final long self;
  private final long incarnation;
  private final Supplier<ClusterDescription> description;
  private final PeerNetwork network;
  private final Optional<AbstainingConsensus> engine;
  private final RivalReport rivals;
  private final boolean sharesLog;
  private final long soonNanos;

  /** The interval between two checks. This is also the timeout of each request. */
  private final long askAfterNanos;

  private final CompletableFuture<Departure> departed = new CompletableFuture<>();

  // The background lane and the network's lane share these fields. Each changes once.
  private volatile boolean givesWay;
  private volatile boolean replays = true;

  /** Where a member asks that has not received the member list yet. Written once, at the start. */
  private volatile List<String> contacts = List.of();

  /** Creates a detector that runs on the background lane. Consensus must not have started. */
  RemovalDetector(
      ServiceContext context,
      Supplier<ClusterDescription> description,
      PeerNetwork network,
      long incarnation) {
    this.context = context;
    this.self = context.options().memberId();
    this.incarnation = incarnation;
    this.description = description;
    this.network = network;
    this.engine =
        context.consensus() instanceof AbstainingConsensus able
            ? Optional.of(able)
            : Optional.empty();
    this.rivals = new RivalReport(context.log());
    this.sharesLog = context.consensus() instanceof SharedLogConsensus;
    long electionNanos = context.options().electionMillis() * 1_000_000L;
    // The first election after a start takes at least twice as long, if a peer is not connected.
    this.soonNanos = electionNanos / 4;
    this.askAfterNanos = Math.max(LINGER_NANOS, electionNanos);
    engine.ifPresent(able -> able.whenAbstaining(() -> later(0, () -> check(false))));
  }

  /** Starts asking once the member has replayed its log, which may contain its own takeover. */
  void start(List<String> configuredUrls) {
    contacts = configuredUrls;
    long committed = context.consensus().status().committedIndex();
    context.statePublisher().whenApplied(committed, this::isOver, _ -> later(0, this::begin));
  }

  private void begin() {
    replays = false;
    later(soonNanos, () -> check(false));
    context.tasks().every(askAfterNanos, this::checkRegularly);
  }

  /** Whether entries that were committed before this start may not be applied yet. */
  boolean replays() {
    return replays;
  }

  /** The peers because of which this member does not vote. */
  List<Long> refusers() {
    return engine.map(AbstainingConsensus::abstainsFor).orElse(List.of());
  }

  RivalReport rivals() {
    return rivals;
  }

  /**
   * Returns a future that completes when the peers that are not connected have had the chance to
   * report a takeover, or to hear of this member's. It does not complete if this member departs.
   */
  CompletableFuture<Void> confirm() {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    long untilNanos = context.time().nanos() + NOTICE_CHECKS * askAfterNanos;
    later(0, () -> confirm(confirmed, untilNanos));
    return confirmed;
  }

  private void confirm(CompletableFuture<Void> confirmed, long untilNanos) {
    CompletableFuture<Survey> survey = ask(false);
    context
        .tasks()
        .whenDone(
            survey,
            (_, _) -> {
              boolean isPatient = context.time().nanos() - untilNanos < 0;
              if (survey.join().descriptions().values().stream()
                  .filter(peer -> peer.clusterId() == context.options().clusterId())
                  .anyMatch(peer -> peer.attempt() != 0 || (isPatient && isUnaware(peer)))) {
                later(soonNanos, () -> confirm(confirmed, untilNanos));
              } else if (!isOver()) {
                confirmed.complete(null);
              }
            });
  }

  /** Whether a peer that a takeover has removed could still help to elect a leader. */
  private boolean isUnaware(ClusterDescription peer) {
    ClusterDescription own = description.get();
    return own.forcedRemovals().containsKey(peer.memberId())
        && !peer.abstains()
        && !own.isRivalOf(peer);
  }

  private boolean isOver() {
    return givesWay || departed.isDone();
  }

  /** Completes, on a lane, when this member has been removed and must stop. */
  CompletableFuture<Departure> departed() {
    return departed;
  }

  @Override
  public void changed(Membership before, Membership after) {
    if (after.isRemoved(self) && !before.isRemoved(self)) {
      later(LINGER_NANOS, this::leaveOnceReplaced);
    }
  }

  /**
   * Stops this removed member once its vote is not needed, that is, once another member is the
   * leader or has applied the removal. Stopping earlier could block an election, because each peer
   * counts this member as a voter until that peer applies the removal.
   */
  private void leaveOnceReplaced() {
    long leader = context.memberStatus().leadership().leader();
    if (sharesLog || (leader != 0 && leader != self)) {
      departed.complete(Departure.REMOVED);
    } else {
      check(leader == 0);
      later(LINGER_NANOS, this::leaveOnceReplaced);
    }
  }

  private void checkRegularly() {
    check(context.memberStatus().leadership().leader() == 0 && !isAcceptedByMajority());
  }

  private void check(boolean isAlone) {
    if (!replays && !isOver()) {
      var _ = ask(isAlone);
    }
  }

  private void later(long nanos, Runnable task) {
    Runnable unlessOver =
        () -> {
          if (!isOver()) {
            task.run();
          }
        };
    context.tasks().after(nanos, unlessOver);
  }

  /**
   * Whether this member and the voters that accept its connections are a majority. Their election
   * then decides. A single peer may run on the directory of a former cluster with the same ID.
   */
  private boolean isAcceptedByMajority() {
    List<Member> voters = description.get().membership().voters();
    return voters.stream().filter(voter -> voter.id() == self || isConnected(voter)).count()
        > voters.size() / 2;
  }

  private boolean isConnected(Member member) {
    return network.connectedNanos(member.id()) != PeerNetwork.DISCONNECTED;
  }

  /**
   * Asks the peers that are not connected, or have refused this member. A failed request does not
   * show that this member was removed.
   *
   * @param isAlone whether all peers are asked, and a removal need not name this data directory
   */
  private CompletableFuture<Survey> ask(boolean isAlone) {
    ClusterDescription own = description.get();
    List<Long> refusers = refusers();
    if (own.membership().isRemoved(self)) {
      resume(refusers);
    }
    List<Member> known = own.membership().members();
    Stream<String> current =
        (known.isEmpty() ? context.options().cluster().joinedMembers() : known)
            .stream()
                .filter(member -> member.id() != self)
                .filter(member -> isAlone || !isConnected(member) || refusers.contains(member.id()))
                .flatMap(member -> member.peerUrls().stream());
    if (known.isEmpty()) {
      current = Stream.concat(current, contacts.stream());
    }
    Stream<String> former =
        own.forcedRemovals().values().stream()
            .map(ForcedRemoval::peerUrl)
            .filter(url -> known.stream().noneMatch(member -> member.peerUrls().contains(url)));
    List<String> urls = Stream.concat(current, former).filter(_ -> !sharesLog).distinct().toList();
    return Survey.of(network, urls, askAfterNanos, peer -> judge(peer, isAlone, refusers))
        .whenComplete((survey, _) -> rivals.update(survey.findUrls(own::isRivalOf)));
  }

  /** Judges a response to a request that was made after {@code refusers} refused this member. */
  private void judge(ClusterDescription peer, boolean isAlone, List<Long> refusers) {
    ClusterDescription own = description.get();
    if (peer.clusterId() != own.clusterId()) {
      return;
    }
    // The verdict of a former member, or of another history, does not bind this one.
    boolean isRemoved =
        peer.membership().isRemoved(self)
            && peer.includesTakeoversOf(own)
            && !own.membership().isRemoved(peer.memberId());
    ForcedRemoval forced = isRemoved ? peer.forcedRemovals().get(self) : null;
    boolean hasRefused = refusers.contains(peer.memberId());
    // A survivor that has never met this member may be of a former cluster with the same id. It
    // cannot stop a store that has served, but no store begins beside it.
    boolean isUnused =
        own.membership().members().stream().allMatch(member -> member.clientUrls().isEmpty());
    if (own.yieldsTo(peer)) {
      giveWay(peer, Departure.FORKED);
    } else if (forced != null
        && (forced.incarnation() == incarnation
            || (forced.incarnation() == 0 && (isAlone || hasRefused || isUnused)))) {
      State state = context.statePublisher().state();
      long committed =
          Math.max(state.appliedIndex(), context.consensus().status().committedIndex());
      boolean isKept = forced.keeps(new Position(state.appliedTerm(), committed));
      giveWay(peer, isKept ? Departure.SUPERSEDED : Departure.FORKED);
    } else if (isRemoved && isAlone) {
      departed.complete(Departure.REMOVED);
    } else if (isRemoved && forced == null) {
      resume(refusers);
    } else if (hasRefused && peer.standing().filter(Standing::replays).isEmpty()) {
      resume(List.of(peer.memberId()));
    }
  }

  /** The abstention comes first, because the process may end before it records the departure. */
  private void giveWay(ClusterDescription peer, Departure how) {
    givesWay = true;
    var _ =
        engine
            .map(able -> able.abstain(peer.memberId()))
            .orElseGet(CompletableFuture::allOf)
            .whenComplete((_, _) -> departed.complete(how));
  }

  private void resume(List<Long> peers) {
    engine.filter(_ -> !isOver()).ifPresent(able -> peers.forEach(able::resume));
  }
}
