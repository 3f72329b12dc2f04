// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.Command;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Detects members whose data differs from that of the others.
 *
 * <p>Every member hashes the history that a compaction frees. The leader requests the hash of the
 * last compaction from the other members, so the comparison itself reads no data. If a majority
 * agrees, the members that differ are at fault, and are told to rebuild their engines.
 *
 * <p>An operator can also make all members read all their data for a comparison, periodically or
 * before a member serves clients.
 */
@ThreadSafe
public final class HistoryComparison {
  private static final long RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** The timeout of a comparison in which members read all their data. */
  private static final long CONTENT_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  /** The member id that is reported as faulty if no majority agrees on a hash. */
  private static final long UNKNOWN_MEMBER = 0;

  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerCalls calls;
  private final MaintenanceFacade maintenance;
  private final CompactionHashes hashes;
  private final DamagedStorage damage;
  private final Comparisons intervals;

  // Owned by the lane.
  private long comparedRevision;
  private boolean stopped;

  /** Compares after {@link #start}. */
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

  /** Starts. */
  public void start() {
    context.scheduler().after(intervals.freedNanos(), context.background(), this::due);
    if (intervals.contentNanos() > 0) {
      context.scheduler().after(intervals.contentNanos(), context.background(), this::contentDue);
    }
  }

  /** Stops. */
  public void stop() {
    context.background().execute(() -> stopped = true);
  }

  /** Serves a request of the leader. */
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
                hashes -> {
                  boolean differs =
                      reportDiverged(own, hashes, context.options().cluster().corruptionAlarms());
                  boolean all = hashes.known().size() == hashes.members();
                  if (all && hashes.members() > 1) {
                    context
                        .log()
                        .info(
                            "finished compaction hash check",
                            field("revision", own.hashRevision()),
                            field("equal", !differs));
                  }
                  if (differs || all) {
                    comparedRevision = own.hashRevision();
                  }
                },
                context.background()::execute);
  }

  private void contentDue() {
    if (stopped) {
      return;
    }
    CompletableFuture<?> compared =
        context.memberStatus().leadership().self()
            ? compareContent()
                .thenAccept(content -> reportDiverged(content.own(), content.hashes(), true))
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
   * @param known the hashes that members reported, by member id
   */
  private record Hashes(int members, Map<Long, Integer> known) {}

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
   * The responding members whose data differs from this member's. The stage fails with {@link
   * io.cairn.spi.storage.StorageException.Damaged} if a majority contradicts this member, and this
   * member's engine can be rebuilt.
   */
  public CompletableFuture<List<Long>> findDifferingMembers() {
    return compareContent()
        .thenCompose(content -> {
          Map<Long, Integer> known = content.hashes().known();
          List<Long> differing =
              known.entrySet().stream()
                  .filter(each -> each.getValue() != content.own().hash())
                  .map(Map.Entry::getKey)
                  .toList();
          if (!atFault(known, content.hashes().members()).contains(context.options().memberId())) {
            return CompletableFuture.completedFuture(differing);
          }
          return damage
              .canRebuild()
              .thenApply(possible -> {
                if (possible) {
                  throw DamagedStorage.divergence(content.own().hashRevision());
                }
                return differing;
              });
        });
  }

  /** Responds with the hash of all data, once this member has applied that revision. */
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
    for (Member member : members.membership().members()) {
      if (member.id() != self) {
        responses.put(
            member.id(),
            calls
                .ask(member.id(), request, timeoutNanos)
                .exceptionally(_ -> new PeerResponse.NotNow())
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          Map<Long, Integer> known = new TreeMap<>();
          responses.forEach((member, response) -> {
            if (response.join() instanceof CompactionHash(int hash, long compactRevision)
                && compactRevision == own.compactRevision()) {
              known.put(member, hash);
            }
          });
          return new Hashes(responses.size(), known);
        });
  }

  /** Reports the members whose data has diverged, and returns whether there are any. */
  private boolean reportDiverged(Outcome own, Hashes hashes, boolean raisesAlarms) {
    List<Long> atFault = atFault(hashes.known(), hashes.members());
    if (!atFault.isEmpty()) {
      report(own.hashRevision(), hashes.known(), atFault, raisesAlarms);
    }
    return !atFault.isEmpty();
  }

  /** The members whose hash differs from that of a majority. */
  static List<Long> atFault(Map<Long, Integer> hashes, int members) {
    if (hashes.values().stream().distinct().count() < 2) {
      return List.of();
    }
    for (int hash : hashes.values()) {
      if (hashes.values().stream().filter(other -> other == hash).count() > members / 2) {
        return hashes.entrySet().stream()
            .filter(member -> member.getValue() != hash)
            .map(Map.Entry::getKey)
            .toList();
      }
    }
    return List.of(UNKNOWN_MEMBER);
  }

  private void report(
      long revision, Map<Long, Integer> known, List<Long> atFault, boolean raisesAlarms) {
    boolean isUnknown = atFault.equals(List.of(UNKNOWN_MEMBER));
    Map<String, String> shown = new TreeMap<>();
    known.forEach(
        (member, hash) -> shown.put(Long.toHexString(member), Integer.toUnsignedString(hash)));
    context
        .log()
        .error(
            isUnknown
                ? "members have different data, and no majority agrees, so no member is"
                    + " rebuilt; compare the members with 'etcdctl endpoint hashkv', decide"
                    + " which data to keep, and replace the other members"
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
        // If this proposal fails, the next comparison proposes the alarm again.
        var _ =
            context
                .proposer()
                .propose(
                    new Command.AlarmCommand(
                        Alarm.Action.ACTIVATE, new Alarm(member, Alarm.Kind.CORRUPT)));
      }
    }
    for (long member : isUnknown ? List.<Long>of() : atFault) {
      if (member == context.options().memberId()) {
        damage.contradicted(revision);
      } else {
        // If this request fails, the next comparison that finds the difference sends the request
        // again.
        var _ = calls.ask(member, new PeerRequest.Contradicted(revision), RESPONSE_NANOS_MAX);
      }
    }
  }
}
