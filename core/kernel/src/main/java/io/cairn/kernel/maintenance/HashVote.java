// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Collects the members' hashes, and acts on a difference.
 *
 * <p>If a majority of the voters agrees, the members that differ are at fault, and are told to
 * rebuild their engines. Learners do not count toward the majority, because they may have copied
 * their data from a leader that had diverged. Without a majority, no member serves keys until a
 * later vote or the operator decides.
 */
@ThreadSafe
final class HashVote {
  static final long RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerCalls calls;
  private final DamagedStorage damage;

  // The last term in which this member distrusted the snapshot of a shared log. Only the leader
  // stores snapshots, so once per term is enough. Only the lane accesses this field.
  private long distrustedTerm;

  HashVote(ServiceContext context, MemberRegistry members, PeerCalls calls, DamagedStorage damage) {
    this.context = context;
    this.members = members;
    this.calls = calls;
    this.damage = damage;
  }

  /** Begins a case. It raises alarms if {@code isAlarming} or {@code CompactHashCheck} is set. */
  Case newCase(boolean isAlarming) {
    return new Case(isAlarming || context.options().cluster().corruptionAlarms());
  }

  /**
   * Asks all members for their hash. A member is omitted if it does not respond, does not have the
   * hash, or has used another compact revision. The future fails if {@code own} fails.
   */
  CompletableFuture<MemberHashes> ask(
      CompletableFuture<PeerResponse> own, PeerRequest.WindowHash request, long timeoutNanos) {
    Map<Long, CompletableFuture<PeerResponse>> responses = new TreeMap<>();
    long self = context.options().memberId();
    responses.put(self, own);
    Membership membership = members.membership();
    for (Member member : membership.members()) {
      if (member.id() != self) {
        responses.put(
            member.id(),
            calls
                .ask(member.id(), request, timeoutNanos)
                .exceptionally(_ -> new PeerResponse.NotNow())
                .toCompletableFuture());
      }
    }
    List<Long> learners = membership.learners().stream().map(Member::id).toList();
    List<Long> voters = responses.keySet().stream().filter(id -> !learners.contains(id)).toList();
    return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          Map<Long, Integer> known = new TreeMap<>();
          responses.forEach((member, response) -> {
            if (response.join() instanceof PeerResponse.Hash(int hash, long compactRevision)
                && compactRevision == request.compactRevision()) {
              known.put(member, hash);
            }
          });
          return new MemberHashes(List.copyOf(responses.keySet()), voters, known);
        });
  }

  /**
   * Logs that the hashes differ. If {@code raisesAlarms} is true, also raises an alarm for each
   * member at fault.
   */
  private void report(long revision, MemberHashes hashes, boolean raisesAlarms) {
    List<Long> atFault = hashes.atFault();
    boolean isUnknown = atFault.equals(List.of(MemberHashes.UNKNOWN_MEMBER));
    Map<String, String> shown = new TreeMap<>();
    hashes
        .known()
        .forEach(
            (member, hash) -> shown.put(Long.toHexString(member), Integer.toUnsignedString(hash)));
    if (atFault.isEmpty()) {
      context
          .log()
          .error(
              "members have different data, but too few voters have sent a hash to show which"
                  + " member is at fault, so no member serves keys; start the voters that are down."
                  + " If they are lost, see 'Members with different data' in the manual",
              field("revision", revision),
              field("hashes", shown.toString()));
      return;
    }
    context
        .log()
        .error(
            isUnknown
                ? "members have different data, and no majority agrees, so no member"
                    + " serves keys; compare the members with 'etcdctl endpoint hashkv', decide"
                    + " whose data to keep, stop all members, and start that one with"
                    + " --force-new-cluster. With a shared log, also name a new schema"
                : "members have different data; each member that differs from the majority"
                    + " will rebuild its storage engine. If a member fails to rebuild, remove"
                    + " it and add it again with an empty directory",
            field("revision", revision),
            field("hashes", shown.toString()),
            field(
                "members-at-fault",
                isUnknown
                    ? "unknown"
                    : atFault.stream().map(Long::toHexString).toList().toString()));
    if (raisesAlarms && !isUnknown) {
      atFault.forEach(
          member -> propose(Alarm.Action.ACTIVATE, new Alarm(member, Alarm.Kind.CORRUPT)));
    }
  }

  /** A failed proposal is repeated by a later comparison that finds the difference. */
  private void propose(Alarm.Action action, Alarm alarm) {
    var _ = context.proposer().propose(new Command.AlarmCommand(action, alarm));
  }

  /** Makes a member of the majority replace the snapshot in a shared log. */
  private void protectSnapshot(SharedLogConsensus shared, MemberHashes hashes) {
    List<Long> atFault = hashes.atFault();
    long term = context.memberStatus().leadership().term();
    if (atFault.contains(context.options().memberId())) {
      long successor =
          hashes.voters().stream()
              .filter(voter -> hashes.known().containsKey(voter) && !atFault.contains(voter))
              .findFirst()
              .orElseThrow();
      // A rebuild transfers leadership anyway. The next comparison repeats a failed transfer.
      if (!damage.canRebuild()) {
        // An operator may replace this member before the successor compares.
        var _ = shared.transferLeadership(successor).thenCompose(_ -> shared.distrustSnapshot());
      }
    } else if (!atFault.isEmpty()
        && !atFault.contains(MemberHashes.UNKNOWN_MEMBER)
        && term != distrustedTerm) {
      distrustedTerm = term;
      var _ = shared.distrustSnapshot();
    }
  }

  /** Tells each member whose hash differs from the majority's to rebuild its engine. */
  private void contradict(long revision, MemberHashes hashes) {
    if (context.consensus() instanceof SharedLogConsensus shared) {
      context.background().execute(() -> protectSnapshot(shared, hashes));
    }
    for (long member : hashes.atFault()) {
      if (member == context.options().memberId()) {
        damage.contradicted(revision);
      } else if (member != MemberHashes.UNKNOWN_MEMBER) {
        // If this request fails, the next comparison that finds the difference sends the request
        // again.
        var _ = calls.ask(member, new PeerRequest.Contradicted(revision), RESPONSE_NANOS_MAX);
      }
    }
  }

  /**
   * Repeated comparisons of the same data. Each member is reported once, so its alarm is not raised
   * again after an operator disarms it.
   */
  @OnLane("owner")
  final class Case {
    private final boolean raisesAlarms;
    private final Set<Long> reportedMembers = new TreeSet<>();
    private boolean isReported;

    private Case(boolean raisesAlarms) {
      this.raisesAlarms = raisesAlarms;
    }

    /** Acts on hashes that differ. */
    void judge(long revision, MemberHashes hashes) {
      boolean isNew = reportedMembers.addAll(hashes.atFault()) || !isReported;
      isReported = true;
      if (isNew) {
        report(revision, hashes, raisesAlarms);
      }
      contradict(revision, hashes);
      boolean isDisputed =
          hashes.atFault().stream().allMatch(id -> id == MemberHashes.UNKNOWN_MEMBER);
      if (isDisputed != context.memberStatus().isDisputed()) {
        propose(
            isDisputed ? Alarm.Action.ACTIVATE : Alarm.Action.DEACTIVATE, AlarmRegistry.DISPUTE);
      }
    }
  }
}
