// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Member;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Maintains the membership of a cluster with a shared log. Each member adds itself. If an
 * unresponsive member has the same peer URL, the new member takes its place. The leader removes
 * voters that have been unresponsive for a long time.
 *
 * <p>A member that an operator has added takes the id that the operator was given, as with Raft. A
 * member that replaces a learner becomes a learner itself, so a learner remains a learner after
 * losing its data. The leader does not remove an unresponsive learner: if that learner came back,
 * it would add itself as a voter.
 */
@OnLane("background")
final class SelfRegistration {
  private static final long EVICTION_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A member is replaced after it has been unresponsive for this many election timeouts. */
  private static final int REPLACEMENT_ELECTIONS = 3;

  /** The number of registration attempts per election timeout. */
  private static final int ATTEMPTS = 4;

  private final ServiceContext context;
  private final MemberRegistry members;
  private final List<String> peerUrls;
  private final long self;
  private final long electionNanos;
  private final CompletableFuture<Void> registered = new CompletableFuture<>();

  private int waits;

  SelfRegistration(ServiceContext context, MemberRegistry members, List<String> peerUrls) {
    this.context = context;
    this.members = members;
    this.peerUrls = peerUrls.stream().sorted().toList();
    this.self = context.options().memberId();
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(context.options().electionMillis());
  }

  /**
   * Starts the registration. The returned future completes when the membership includes this member
   * with its peer URLs. It may fail with {@link IdAssignedException}.
   */
  @OnLane("any")
  CompletableFuture<Void> start() {
    context.tasks().execute(this::register);
    return registered;
  }

  private void register() {
    continueAfter(context.barrier().pass());
  }

  /**
   * Performs the next step of the registration. The step is chosen from the current membership, so
   * any step can safely fail or be repeated.
   */
  private void takeNextStep() {
    Membership now = members.membership();
    if (now.isRemoved(self)) {
      return; // The RemovalDetector stops this member.
    }
    Member present = now.findMember(self).orElse(null);
    Member rival = findRival(now).orElse(null);
    if (rival != null && silentNanos(rival) < REPLACEMENT_ELECTIONS * electionNanos) {
      if (present != null && !present.peerUrls().isEmpty() && sharesUrl(rival)) {
        // Give up the former URLs first. The rival may have moved too, and be waiting for them.
        change(MemberChange.update(self, List.of()));
      } else {
        awaitSilence(rival);
      }
    } else if (present == null && rival != null && rival.name().isEmpty() && sharesUrl(rival)) {
      registered.completeExceptionally(new IdAssignedException(rival.id()));
    } else if (present == null && rival != null && rival.learner() && sharesUrl(rival)) {
      change(MemberChange.add(self, List.of(), true, now.learners().size() + 1));
    } else if (present == null) {
      // Add this member before removing the rival (see findRival). The rival may be the only voter,
      // and the only voter cannot be removed. The rival may also still use this member's peer URLs,
      // so join without URLs and set them after the removal.
      change(MemberChange.add(self, rival == null ? peerUrls : List.of(), false, 0));
    } else if (rival != null) {
      continueAfter(remove(rival));
    } else if (!present.peerUrls().equals(peerUrls)) {
      change(MemberChange.update(self, peerUrls));
    } else {
      registered.complete(null);
      context.tasks().repeat(electionNanos, this::evict);
    }
  }

  /**
   * Finds a rival: a member that must be removed before this member can register. Normally the
   * rival is a member with the same peer URL. Otherwise, if the cluster is full, it is the member
   * that has been unresponsive the longest.
   */
  private Optional<Member> findRival(Membership now) {
    List<Member> others = now.members().stream().filter(member -> member.id() != self).toList();
    boolean isFull = others.size() >= ClusterFacade.MEMBERS_MAX;
    return others.stream()
        .filter(this::sharesUrl)
        .findFirst()
        .or(() ->
            others.stream().filter(_ -> isFull).max(Comparator.comparingLong(this::silentNanos)));
  }

  private boolean sharesUrl(Member member) {
    return !Collections.disjoint(member.peerUrls(), peerUrls);
  }

  private void awaitSilence(Member rival) {
    if (++waits == 2 * REPLACEMENT_ELECTIONS * ATTEMPTS) {
      context
          .log()
          .warn(
              "this member cannot register yet, because a running member has its peer URL or the"
                  + " cluster is full; give each member its own --initial-advertise-peer-urls",
              field("remote-peer-id", MemberIds.text(rival.id())),
              field("remote-peer-urls", rival.peerUrls()));
    }
    context.tasks().after(electionNanos / ATTEMPTS, this::takeNextStep);
  }

  private void change(MemberChange change) {
    continueAfter(propose(change));
  }

  private CompletableFuture<?> evict() {
    return members.membership().voters().stream()
        .filter(_ -> context.memberStatus().leadership().self())
        .filter(member -> member.id() != self && silentNanos(member) > EVICTION_NANOS)
        .findFirst()
        .<CompletableFuture<?>>map(this::remove)
        .orElseGet(CompletableFuture::allOf);
  }

  private CompletableFuture<Membership> remove(Member member) {
    context
        .log()
        .info(
            "removing a member that no longer uses the log",
            field("removed-remote-peer-id", MemberIds.text(member.id())),
            field("silent-seconds", TimeUnit.NANOSECONDS.toSeconds(silentNanos(member))));
    return propose(MemberChange.remove(member.id()));
  }

  private CompletableFuture<Membership> propose(MemberChange change) {
    return context.proposer().proposeChange(change.encode(), Membership.class);
  }

  private long silentNanos(Member member) {
    return context.consensus() instanceof SharedLogConsensus shared
        ? shared.silentNanos(member.id())
        : 0;
  }

  /**
   * A step fails only after losing a race with another member, or during an outage. The consensus
   * engine reports outages itself.
   */
  private void continueAfter(CompletableFuture<?> step) {
    context
        .tasks()
        .whenDone(
            step,
            (_, failure) -> {
              if (failure == null) {
                takeNextStep();
              } else {
                context.tasks().after(electionNanos / ATTEMPTS, this::register);
              }
            });
  }
}
