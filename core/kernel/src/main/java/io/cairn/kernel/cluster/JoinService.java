// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Handles automatic join requests on the leader. If the caller replaces an old member, that member
 * is removed. The caller is then added as a learner. Both steps are ordinary membership changes.
 * The leader keeps no state between requests; if a step fails, the caller's next request continues
 * the join.
 */
@ThreadSafe
final class JoinService implements PeerNetwork.JoinResponder {
  /** A member is stable once it has been connected for this many election timeouts. */
  static final int STABLE_ELECTIONS = 2;

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerNetwork network;
  private final PeerHealth health;
  private final ClusterFacade cluster;
  private final BooleanSupplier isSound;
  private final long electionNanos;

  // Whether a join request is in progress. The network's lane sets the flag, and the lane that
  // completes the request clears it.
  private final AtomicBoolean isBusy = new AtomicBoolean();

  // Limits how often refusals are logged: the next warning is suppressed until this time. Several
  // lanes may update the field, but a race causes at most an extra log line.
  private volatile long quietUntilNanos;

  JoinService(
      ServiceContext context,
      MemberRegistry members,
      PeerNetwork network,
      ClusterFacade cluster,
      BooleanSupplier isSound) {
    this.context = context;
    this.members = members;
    this.network = network;
    this.health = new NetworkHealth(network, context.consensus());
    this.cluster = cluster;
    this.isSound = isSound;
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(context.options().electionMillis());
    this.quietUntilNanos = context.time().nanos();
  }

  /** A join bypasses roles. Without authentication, any client may add a member anyway. */
  @Override
  public CompletionStage<Bytes> respond(
      Predicate<String> isCertifiedFor, boolean mayBeClient, Bytes message) {
    if (mayBeClient && context.callers().view().enabled()) {
      return refused(
              "the peer port accepts the certificates of clients, which must not add members; set"
                  + " --peer-trusted-ca-file to a CA that signs only members, or name them in"
                  + " --peer-cert-allowed-cn")
          .thenApply(JoinResponse::encode);
    }
    return respond(isCertifiedFor, message);
  }

  private CompletionStage<Bytes> respond(Predicate<String> isCertifiedFor, Bytes message) {
    JoinRequest request;
    try {
      request = JoinRequest.decode(message);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedStage(e);
    }
    return serve(isCertifiedFor, request)
        .thenApply(response -> {
          warnIfRefused(request, response);
          return response.encode();
        });
  }

  private CompletableFuture<JoinResponse> serve(
      Predicate<String> isCertifiedFor, JoinRequest request) {
    if (!leads()) {
      return CompletableFuture.completedFuture(JoinResponse.NOT_LEADER);
    }
    if (!request.peerUrls().stream().allMatch(isCertifiedFor)) {
      return refused(
          "the caller has no peer certificate for the host of its peer URL; --auto-rejoin needs"
              + " https peer URLs, --peer-client-cert-auth, and a certificate that names that"
              + " host");
    }
    if (request.clusterId() != context.options().clusterId()) {
      return refused("the request is for another cluster");
    }
    if (!isBusy.compareAndSet(false, true)) {
      return refused("members join one at a time, and another request is in progress");
    }
    List<Member> others =
        members.membership().members().stream()
            .filter(member -> member.id() != request.replaces())
            .toList();
    CompletableFuture<Map<Long, JoinMode>> modes =
        Survey.ofModes(network, request.clusterId(), others, electionNanos);
    CompletableFuture<SoundPeers> sound =
        SoundPeers.ask(members.membership().voters(), health, new PeerCalls(network));
    return CompletableFuture.allOf(modes, sound)
        .thenCompose(_ -> context.barrier().pass())
        .thenComposeAsync(
            _ -> decide(request, modes.join(), sound.join()), context.background()::execute)
        .exceptionally(failure ->
            JoinResponse.refused(
                "the leader could not change the membership: " + StoreFutures.cause(failure)))
        .whenComplete((_, _) -> isBusy.set(false));
  }

  private CompletableFuture<JoinResponse> decide(
      JoinRequest request, Map<Long, JoinMode> modes, SoundPeers sound) {
    Membership now = members.membership();
    if (!leads()) {
      return CompletableFuture.completedFuture(JoinResponse.NOT_LEADER);
    }
    if (now.findMember(request.id()).isPresent()) {
      return CompletableFuture.completedFuture(JoinResponse.ADMITTED);
    }
    Set<Long> damaged = new TreeSet<>(sound.damaged());
    if (!isSound.getAsBoolean()) {
      damaged.add(context.options().memberId());
    }
    JoinChecks checks =
        new JoinChecks(
            now,
            context.options().memberId(),
            health,
            modes,
            damaged,
            STABLE_ELECTIONS * electionNanos,
            context.options().cluster().learnersMax());
    String refusal = checks.refusalOf(request);
    if (refusal != null) {
      return refused(refusal);
    }
    // Guard against concurrent joins. The log entry includes a maximum number of learners, which is
    // set to the number expected after this join. If another leader admits a learner first, this
    // entry exceeds its maximum and has no effect.
    MemberChange add =
        MemberChange.add(request.id(), request.peerUrls(), true, checks.learnersAfter(request));
    return now.findMember(request.replaces())
        .map(this::remove)
        .orElseGet(() -> CompletableFuture.completedFuture(now))
        .thenCompose(_ -> cluster.propose(Caller.LOCAL, add))
        .thenApply(_ -> {
          context
              .log()
              .info(
                  "added a learner at its own request",
                  field("added-peer-id", MemberIds.text(request.id())),
                  field("added-peer-peer-urls", request.peerUrls()));
          return JoinResponse.ADMITTED;
        });
  }

  /**
   * Proposes the removal of {@code old}. A failed proposal is not retried, because the safety
   * checks for this join could be out of date by then.
   */
  private CompletableFuture<Membership> remove(Member old) {
    return context
        .proposer()
        .proposeChange(MemberChange.remove(old.id()).encode(), Membership.class)
        .thenApply(after -> {
          context
              .log()
              .warn(
                  "removed a member that has lost its log; the member will rejoin with a new ID",
                  field("removed-remote-peer-id", MemberIds.text(old.id())),
                  field("removed-remote-peer-urls", old.peerUrls()));
          return after;
        });
  }

  private boolean leads() {
    return context.memberStatus().leadership().self();
  }

  private static CompletableFuture<JoinResponse> refused(String refusal) {
    return CompletableFuture.completedFuture(JoinResponse.refused(refusal));
  }

  private void warnIfRefused(JoinRequest request, JoinResponse response) {
    long now = context.time().nanos();
    if (!response.refusal().isEmpty() && now - quietUntilNanos >= 0) {
      quietUntilNanos = now + WARNING_INTERVAL_NANOS;
      context
          .log()
          .warn(
              "refused a request to join",
              field("peer-urls", request.peerUrls()),
              field("reason", response.refusal()));
    }
  }
}
