// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that this member has been removed from its cluster. Normally the member applies its own
 * removal. A member that was removed while it was down cannot do that, because its peers refuse its
 * connections. Such a member asks the peers whether it still belongs to the cluster.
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

  private final CompletableFuture<Void> departed = new CompletableFuture<>();

  // This state is accessed only on the detector's lane.
  private boolean stopped;

  /** Creates a detector that runs on the background lane. */
  public RemovalDetector(ServiceContext context, MemberRegistry members, PeerNetwork network) {
    this.options = context.options();
    this.members = members;
    this.memberStatus = context.memberStatus();
    this.network = network;
    this.scheduler = context.scheduler();
    this.lane = context.background();
    this.sharesLog = !context.consensus().needsMajority();
    this.askAfterNanos = Math.max(LINGER_NANOS, options.electionMillis() * 1_000_000L);
  }

  /** Starts checking whether this member has been removed. */
  public void start() {
    changed(Membership.EMPTY, members.membership());
    if (!sharesLog) {
      checkLater();
    }
  }

  /** Stops checking whether this member has been removed. */
  public void stop() {
    lane.execute(() -> stopped = true);
  }

  /**
   * Returns a future that completes, on a lane, when this member has been removed and must stop.
   */
  public CompletableFuture<Void> departed() {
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
      departed.complete(null);
      return;
    }
    if (leader == 0) {
      askOthers();
    }
    leaveLater();
  }

  private void checkLater() {
    var _ = scheduler.after(askAfterNanos, lane, this::check);
  }

  private void check() {
    if (stopped || departed.isDone()) {
      return;
    }
    if (memberStatus.leadership().leader() == 0 && !isAcceptedByMajority()) {
      askOthers();
    }
    checkLater();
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
            .filter(id ->
                id == options.memberId() || network.connectedNanos(id) != PeerNetwork.DISCONNECTED)
            .count();
    return accepting > voters.size() / 2;
  }

  private void askOthers() {
    Membership known = members.membership();
    List<Member> others =
        known.members().isEmpty() ? options.cluster().joinedMembers() : known.members();
    others.stream()
        .filter(member -> member.id() != options.memberId())
        .flatMap(member -> member.peerUrls().stream())
        .forEach(this::ask);
  }

  private void ask(String url) {
    var _ =
        network
            .ask(url, askAfterNanos)
            .thenApply(ClusterDescription::decode)
            // Ignore a failed request, because it does not show that this member was removed. The
            // request is repeated later.
            .thenAccept(description -> {
              if (description.clusterId() == options.clusterId()
                  && description.membership().isRemoved(options.memberId())) {
                departed.complete(null);
              }
            });
  }
}
