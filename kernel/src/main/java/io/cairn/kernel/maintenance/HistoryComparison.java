// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.maintenance.HistoryHash.Outcome;
import io.cairn.kernel.options.KernelOptions.Comparisons;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.peer.PeerResponse.CompactionHash;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Member;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Detects members whose data differs from that of the others.
 *
 * <p>Every member hashes the history that a compaction frees. The leader only collects these
 * existing hashes for the last compaction, so the comparison itself reads no data. If a majority of
 * the voters agrees, the members that differ are at fault, and are told to rebuild their engines.
 * Learners do not count toward the majority, because they may have copied their data from a leader
 * that had diverged. The leader repeats the comparison until all members report the same hash, or
 * until the next compaction.
 *
 * <p>An operator can also enable a full comparison, in which every member reads all its data. That
 * comparison runs periodically, or before a member starts to serve clients.
 */
@ThreadSafe
public final class HistoryComparison {
  private static final long RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** The timeout of a comparison in which members read all their data. */
  private static final long CONTENT_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  /**
   * A placeholder for the faulty member's ID. It is reported when no majority agrees on a hash, so
   * the faulty member cannot be identified.
   */
  private static final long UNKNOWN_MEMBER = 0;

  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerCalls calls;
  private final MaintenanceFacade maintenance;
  private final CompactionHashes hashes;
  private final DamagedStorage damage;
  private final Comparisons intervals;

  // The latest compact revision for which all members reported the same hash. Only the lane
  // accesses this field.
  private long comparedRevision;
  private boolean stopped;

  // The latest compact revision for which a hash mismatch was reported. Only the lane accesses this
  // field. Each mismatch is reported once, so an alarm is not raised again after an operator
  // disarms it.
  private long reportedRevision;
  private final Set<Long> reportedMembers = new TreeSet<>();

  // The last term in which this member distrusted the snapshot of a shared log. Only the leader
  // stores snapshots, so once per term is enough. Only the lane accesses this field.
  private long distrustedTerm;

  /** Creates the task, which begins comparing members once {@link #start} is called. */
  public HistoryComparison(
      ServiceContext context,
      MaintenanceFacade maintenance,
      MemberRegistry members,
      PeerCalls calls,
      DamagedStorage damage) {
    this.damage = damage;
    this.context = context;
    this.members = members;
    this.calls = calls;
    this.maintenance = maintenance;
    this.hashes = maintenance.compactionHashes();
    this.intervals = context.options().cluster().comparisons();
  }

  /** Starts the periodic comparisons. */
  public void start() {
    context.scheduler().after(intervals.freedNanos(), context.background(), this::due);
    if (intervals.contentNanos() > 0) {
      context.scheduler().after(intervals.contentNanos(), context.background(), this::contentDue);
    }
  }

  /** Stops the periodic comparisons. */
  public void stop() {
    context.background().execute(() -> stopped = true);
  }

  /** Responds to the leader's request for the hash that this member computed at a compaction. */
  public CompletionStage<PeerResponse> serve(PeerRequest.CompactionHash request) {
    Outcome hash = hashes.find(request.revision());
    return CompletableFuture.completedFuture(
        hash == null ? new PeerResponse.NotNow() : toResponse(hash));
  }

  private static CompactionHash toResponse(Outcome hash) {
    return new CompactionHash(hash.hash(), hash.compactRevision());
  }

  private void due() {
    if (stopped) {
      return;
    }
    Outcome newest = hashes.newest();
    if (newest != null
        && newest.hashRevision() > comparedRevision
        && context.memberStatus().leadership().self()) {
      compare(newest);
    }
    context.scheduler().after(intervals.freedNanos(), context.background(), this::due);
  }

  private void compare(Outcome own) {
    PeerRequest request = new PeerRequest.CompactionHash(own.hashRevision());
    var _ =
        ask(own, request, RESPONSE_NANOS_MAX)
            .thenAcceptAsync(
                hashes -> judgeCompaction(own.hashRevision(), hashes),
                context.background()::execute);
  }

  private void judgeCompaction(long revision, Hashes hashes) {
    if (hashes.differ()) {
      boolean isFirst = revision != reportedRevision;
      if (isFirst) {
        reportedRevision = revision;
        reportedMembers.clear();
      }
      boolean isNew = reportedMembers.addAll(hashes.atFault()) || isFirst;
      if (isNew) {
        report(revision, hashes, context.options().cluster().corruptionAlarms());
        logIfComplete(revision, hashes);
      }
      contradict(revision, hashes);
    } else if (hashes.isComplete()) {
      comparedRevision = revision;
      logIfComplete(revision, hashes);
    }
  }

  private void logIfComplete(long revision, Hashes hashes) {
    if (hashes.isComplete() && hashes.members() > 1) {
      context
          .log()
          .info(
              "finished compaction hash check",
              field("revision", revision),
              field("equal", !hashes.differ()));
    }
  }

  private void judgeContent(Content content) {
    if (content.hashes().differ()) {
      report(content.own().hashRevision(), content.hashes(), true);
      contradict(content.own().hashRevision(), content.hashes());
    }
  }

  private void contentDue() {
    if (stopped) {
      return;
    }
    CompletableFuture<?> compared =
        context.memberStatus().leadership().self()
            ? compareContent().thenAccept(this::judgeContent)
            : CompletableFuture.completedFuture(null);
    var _ =
        compared.whenCompleteAsync(
            (_, failure) -> {
              if (failure != null && !stopped) {
                context
                    .log()
                    .warn(
                        "cannot compare the data of the members; retrying later",
                        field("error", String.valueOf(StoreFutures.cause(failure).getMessage())));
              }
              context
                  .scheduler()
                  .after(intervals.contentNanos(), context.background(), this::contentDue);
            },
            context.background()::execute);
  }

  /**
   * The hashes of the members' data at one revision.
   *
   * @param own the hash of this member
   * @param hashes the hashes of all members
   */
  private record Content(Outcome own, Hashes hashes) {}

  /**
   * The members' responses.
   *
   * @param members how many members were asked, including this one
   * @param voters the ids of the voters among those members
   * @param known the hashes that members reported, by member id
   */
  private record Hashes(int members, List<Long> voters, Map<Long, Integer> known) {
    boolean isComplete() {
      return known.size() == members;
    }

    boolean differ() {
      return known.values().stream().distinct().count() > 1;
    }

    /**
     * Returns the members that disagree with the majority hash, which is the hash reported by more
     * than half of the voters. If there is no majority yet but the missing responses could still
     * form one, the list is empty. If no majority is possible, the list holds only {@code
     * UNKNOWN_MEMBER}.
     */
    List<Long> atFault() {
      List<Integer> votes = voters.stream().filter(known::containsKey).map(known::get).toList();
      int most = 0;
      for (int hash : votes) {
        most = Math.max(most, Collections.frequency(votes, hash));
        if (most > voters.size() / 2) {
          return differingFrom(hash);
        }
      }
      int missing = voters.size() - votes.size();
      return most + missing > voters.size() / 2 ? List.of() : List.of(UNKNOWN_MEMBER);
    }

    List<Long> differingFrom(int hash) {
      return known.entrySet().stream()
          .filter(member -> member.getValue() != hash)
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  private CompletableFuture<Content> compareContent() {
    return maintenance
        .hashForComparison(0)
        .thenCompose(hash -> {
          Outcome own = new Outcome(hash.hash(), hash.compactRevision(), hash.hashRevision());
          return ask(own, new PeerRequest.ContentHash(own.hashRevision()), CONTENT_NANOS_MAX)
              .thenApply(known -> new Content(own, known));
        });
  }

  /**
   * Compares data with the other members, and returns the IDs of the members that report a
   * different hash. This member may turn out to be the one that differs from the majority. In that
   * case the stage fails with {@link io.cairn.spi.storage.StorageException.Damaged}, provided that
   * the engine can be rebuilt.
   */
  public CompletableFuture<List<Long>> findDifferingMembers() {
    return compareContent()
        .thenCompose(content -> {
          List<Long> differing = content.hashes().differingFrom(content.own().hash());
          if (!content.hashes().atFault().contains(context.options().memberId())) {
            return CompletableFuture.completedFuture(differing);
          }
          return damage
              .canRebuild()
              .thenApply(possible -> {
                if (possible) {
                  throw Finding.divergence(content.own().hashRevision());
                }
                return differing;
              });
        });
  }

  /** Responds with the hash of all data, once this member has applied the requested revision. */
  public CompletionStage<PeerResponse> serve(PeerRequest.ContentHash request) {
    return context
        .barrier()
        .pass()
        .thenCompose(_ -> maintenance.hashForComparison(request.revision()))
        .thenApply(hash -> new CompactionHash(hash.hash(), hash.compactRevision()));
  }

  /**
   * Asks all members for their hash. A member is omitted if it does not respond, does not have the
   * hash, or has a different compact revision.
   */
  private CompletableFuture<Hashes> ask(Outcome own, PeerRequest request, long timeoutNanos) {
    Map<Long, CompletableFuture<PeerResponse>> responses = new TreeMap<>();
    long self = context.options().memberId();
    responses.put(self, CompletableFuture.completedFuture(toResponse(own)));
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
            if (response.join() instanceof CompactionHash(int hash, long compactRevision)
                && compactRevision == own.compactRevision()) {
              known.put(member, hash);
            }
          });
          return new Hashes(responses.size(), voters, known);
        });
  }

  /**
   * Logs that the hashes differ. If {@code raisesAlarms} is true, also raises an alarm for each
   * member at fault.
   */
  private void report(long revision, Hashes hashes, boolean raisesAlarms) {
    List<Long> atFault = hashes.atFault();
    boolean isUnknown = atFault.equals(List.of(UNKNOWN_MEMBER));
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
                  + " member is at fault; the comparison will be repeated. Start the voters that"
                  + " are down, or compare the members with 'etcdctl endpoint hashkv'",
              field("revision", revision),
              field("hashes", shown.toString()));
      return;
    }
    context
        .log()
        .error(
            isUnknown
                ? "members have different data, and no majority agrees, so no member is"
                    + " rebuilt; compare the members with 'etcdctl endpoint hashkv', decide"
                    + " which data to keep, and remove all other members before you add any. With a"
                    + " shared log, use --force-new-cluster and a new schema instead"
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
    if (raisesAlarms) {
      for (long member : atFault) {
        // A failed proposal is not retried. The alarm is proposed again if a mismatch is found at a
        // later revision.
        var _ =
            context
                .proposer()
                .propose(
                    new Command.AlarmCommand(
                        Alarm.Action.ACTIVATE, new Alarm(member, Alarm.Kind.CORRUPT)));
      }
    }
  }

  /** Makes a member of the majority replace the snapshot in a shared log. */
  private void protectSnapshot(Hashes hashes) {
    List<Long> atFault = hashes.atFault();
    long term = context.memberStatus().leadership().term();
    if (atFault.contains(context.options().memberId())) {
      long successor =
          hashes.voters().stream()
              .filter(voter -> hashes.known().containsKey(voter) && !atFault.contains(voter))
              .findFirst()
              .orElseThrow();
      // A rebuild transfers leadership anyway. The next comparison repeats a failed transfer.
      var _ =
          damage
              .canRebuild()
              .thenAccept(rebuilds -> {
                if (!rebuilds) {
                  // An operator may replace this member before the successor compares.
                  var _ =
                      context
                          .consensus()
                          .transferLeadership(successor)
                          .thenCompose(_ -> context.consensus().distrustSnapshot());
                }
              });
    } else if (!atFault.isEmpty() && !atFault.contains(UNKNOWN_MEMBER) && term != distrustedTerm) {
      distrustedTerm = term;
      var _ = context.consensus().distrustSnapshot();
    }
  }

  /** Tells each member whose hash differs from the majority's to rebuild its engine. */
  private void contradict(long revision, Hashes hashes) {
    if (!context.consensus().needsMajority()) {
      context.background().execute(() -> protectSnapshot(hashes));
    }
    for (long member : hashes.atFault()) {
      if (member == context.options().memberId()) {
        damage.contradicted(revision);
      } else if (member != UNKNOWN_MEMBER) {
        // If this request fails, the next comparison that finds the difference sends the request
        // again.
        var _ = calls.ask(member, new PeerRequest.Contradicted(revision), RESPONSE_NANOS_MAX);
      }
    }
  }
}
