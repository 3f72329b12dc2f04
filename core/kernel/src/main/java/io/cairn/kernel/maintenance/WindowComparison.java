// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Scale;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.options.KernelOptions.Comparisons;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.State;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the stored history of all members, one window of revisions at a time.
 *
 * <p>A pass goes from the oldest record to the revision at which it began. The next pass follows
 * after a compaction, a join or an hour. During a long pass, each step also compares the records
 * that are new since the previous step, so that a wrong write is found soon. A window that differs
 * is compared until it is equal. A dispute ends with a pass in which a majority agrees throughout.
 *
 * <p>The leader tells the others how far it has come, so that a successor continues the pass. A
 * comparison of all data, which the operator can enable, is a pass without pauses.
 */
@OnLane("background")
public final class WindowComparison implements MetricSource {
  private static final long WINDOW_BYTES = 64 << 20;
  private static final long WINDOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final long INITIAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
  private static final long PASS_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  /** After this many attempts at a window, the pass goes on without the members that are silent. */
  private static final int ATTEMPTS_MAX = 3;

  private static final RevisionKey OLDEST = new RevisionKey(0, 0, false);

  private final ServiceContext context;
  private final MaintenanceFacade maintenance;
  private final MemberRegistry members;
  private final PeerCalls calls;
  private final HashVote vote;
  private final DamagedStorage damage;

  private boolean isComparing;

  private boolean wantsAll;
  private @Nullable Pass pass;
  private long nextPassNanos;
  private long passCompactRevision;
  private List<Long> knownMembers = List.of();
  private Set<Long> reportedMissing = new TreeSet<>();

  // When a pass last found all members equal, or 0. The lane writes it, and metrics read it.
  private volatile long equalMillis;

  public WindowComparison(
      ServiceContext context,
      MaintenanceFacade maintenance,
      MemberRegistry members,
      PeerCalls calls,
      DamagedStorage damage) {
    this.context = context;
    this.maintenance = maintenance;
    this.members = members;
    this.calls = calls;
    this.damage = damage;
    this.vote = new HashVote(context, members, calls, damage);
    this.nextPassNanos = context.time().nanos();
  }

  /** Starts the periodic comparisons. */
  @OnLane("any")
  public void start() {
    Comparisons intervals = context.options().cluster().comparisons();
    context.tasks().every(intervals.freedNanos(), this::step);
    if (intervals.contentNanos() > 0) {
      context.tasks().every(intervals.contentNanos(), this::compareAll);
    }
  }

  /**
   * Returns the IDs of the members whose data differs from this member's, in one window of any
   * size. If this member differs from the majority and can rebuild its engine, the stage fails with
   * {@link io.cairn.spi.storage.StorageException.Damaged}.
   */
  @OnLane("any")
  public CompletableFuture<List<Long>> findDifferingMembers() {
    State state = context.statePublisher().state();
    var all =
        new PeerRequest.WindowHash(
            state.compactRevision(), OLDEST, state.revision(), Long.MAX_VALUE);
    CompletableFuture<WindowHash.Result> own = maintenance.hashWindow(all);
    return ask(all, own, INITIAL_NANOS_MAX)
        .thenApply(hashes -> {
          if (hashes.atFault().contains(context.options().memberId()) && damage.canRebuild()) {
            throw Finding.divergence(state.revision());
          }
          if (!hashes.missing().isEmpty()) {
            warnOf(hashes.missing());
          }
          return hashes.differingFrom(own.join().hash());
        });
  }

  /** Responds with the hash of all data. Only members of R9 ask for it. */
  @OnLane("any")
  public CompletionStage<PeerResponse> serve(PeerRequest.ContentHash request) {
    return context
        .barrier()
        .pass()
        .thenCompose(_ -> maintenance.hashHistory(Caller.LOCAL, request.revision()))
        .thenApply(hash -> new PeerResponse.Hash(hash.hash(), hash.compactRevision()));
  }

  /** Responds with this member's hash of a window. */
  @OnLane("any")
  public CompletionStage<PeerResponse> serve(PeerRequest.WindowHash window) {
    return maintenance.hashWindow(window).thenApply(result -> response(window, result));
  }

  /** Adopts the leader's progress. */
  @OnLane("any")
  public CompletionStage<PeerResponse> serve(PeerRequest.Compared progress) {
    context.background().execute(() -> adopt(progress));
    return CompletableFuture.completedFuture(new PeerResponse.NotNow());
  }

  @Override
  @OnLane("any")
  public void collect(MetricSink sink) {
    MetricSink.Values equal =
        sink.gauge(
            "cairn_members_equal_timestamp_seconds",
            "When the keys and their history were last found equal on all members; 0 if unknown.");
    if (hasPeers()) {
      equal.add(TimeUnit.MILLISECONDS.toSeconds(equalMillis));
    }
  }

  private void compareAll() {
    wantsAll = !isComparing || pass == null || !pass.isUrgent;
    step();
  }

  /** Compares at most two windows, if this member leads. */
  private void step() {
    if (isComparing) {
      return;
    }
    boolean beginsAll = wantsAll;
    wantsAll = false;
    restartIfJoined();
    if (!hasPeers() || !context.memberStatus().leadership().self()) {
      return;
    }
    State state = context.statePublisher().state();
    long now = context.time().nanos();
    boolean isDisputed = context.memberStatus().isDisputed();
    boolean isDue = state.compactRevision() != passCompactRevision || now - nextPassNanos >= 0;
    if (beginsAll || (pass == null && (isDue || isDisputed))) {
      pass = new Pass(OLDEST, state.revision(), beginsAll);
      pass.beganInDispute = isDisputed;
      postponeNextPass();
    }
    Pass current = pass;
    if (current == null) {
      announce();
      return;
    }
    isComparing = true;
    RevisionKey from = current.next;
    // This member's own hash fails if a compaction overtakes it, and EngineScans logs a failed
    // read. The next step repeats the window.
    var compared = current.compareNewRecords().thenCompose(_ -> current.compareNextWindow());
    context
        .tasks()
        .whenDone(
            compared,
            (_, _) -> {
              isComparing = false;
              restartIfJoined();
              announce();
              boolean goesOn = pass == null ? !current.beganInDispute : !current.next.equals(from);
              // In a dispute no client is served, so nothing is gained by a pause.
              if (wantsAll || (goesOn && (isDisputed || (pass != null && pass.isUrgent)))) {
                step();
              }
            });
  }

  /** Earlier comparisons say nothing about a new member's data. */
  private void restartIfJoined() {
    List<Long> current = members.membership().members().stream().map(Member::id).toList();
    if (!knownMembers.isEmpty() && !knownMembers.containsAll(current)) {
      pass = null;
      equalMillis = 0;
      nextPassNanos = context.time().nanos();
    }
    knownMembers = current;
  }

  private void adopt(PeerRequest.Compared progress) {
    pass =
        progress.lastRevision() == 0
            ? null
            : new Pass(progress.next(), progress.lastRevision(), false);
    if (progress.equalMillis() != 0 && progress.equalMillis() != equalMillis) {
      equalMillis = progress.equalMillis();
      postponeNextPass();
    }
  }

  private void postponeNextPass() {
    passCompactRevision = context.statePublisher().state().compactRevision();
    nextPassNanos = context.time().nanos() + Scale.nanos(PASS_INTERVAL_NANOS);
  }

  private boolean hasPeers() {
    return members.membership().members().size() > 1;
  }

  /** Runs {@code judge} on the lane, with the members' hashes and this member's own result. */
  private CompletableFuture<Void> compare(
      RevisionKey from, long lastRevision, BiConsumer<MemberHashes, WindowHash.Result> judge) {
    long floor = context.statePublisher().state().compactRevision();
    var window = new PeerRequest.WindowHash(floor, from, lastRevision, Scale.bytes(WINDOW_BYTES));
    CompletableFuture<WindowHash.Result> own = maintenance.hashWindow(window);
    CompletableFuture<MemberHashes> asked = ask(window, own, WINDOW_NANOS_MAX);
    CompletableFuture<Void> judged = new CompletableFuture<>();
    context
        .tasks()
        .whenDone(
            asked,
            (hashes, failure) -> {
              if (failure == null) {
                judge.accept(hashes, own.join());
                judged.complete(null);
              } else {
                judged.completeExceptionally(failure);
              }
            });
    return judged;
  }

  private CompletableFuture<MemberHashes> ask(
      PeerRequest.WindowHash window, CompletableFuture<WindowHash.Result> own, long timeoutNanos) {
    return vote.ask(own.thenApply(result -> response(window, result)), window, timeoutNanos);
  }

  private static PeerResponse response(PeerRequest.WindowHash window, WindowHash.Result result) {
    return new PeerResponse.Hash(result.hash(), window.compactRevision());
  }

  private void announce() {
    PeerRequest progress =
        pass != null && pass.missing.isEmpty()
            ? new PeerRequest.Compared(pass.next, pass.lastRevision, equalMillis)
            : new PeerRequest.Compared(OLDEST, 0, equalMillis);
    for (Member member : members.membership().members()) {
      if (member.id() != context.options().memberId()) {
        // The next step makes up for a lost message.
        var _ = calls.ask(member.id(), progress, HashVote.RESPONSE_NANOS_MAX);
      }
    }
  }

  /** If the proposal fails, the next pass repeats it. */
  private void endDispute() {
    var _ =
        context
            .proposer()
            .propose(new Command.AlarmCommand(Alarm.Action.DEACTIVATE, AlarmRegistry.DISPUTE));
  }

  private void finish(Set<Long> missing) {
    pass = null;
    if (missing.isEmpty()) {
      equalMillis = context.time().wallMillis();
    } else {
      nextPassNanos = context.time().nanos();
      if (!missing.equals(reportedMissing)) {
        warnOf(missing);
      }
    }
    reportedMissing = missing;
  }

  private void warnOf(Collection<Long> missing) {
    context
        .log()
        .warn(
            "the data of some members could not be compared; the comparison will be repeated."
                + " Check that these members are running, and finish any upgrade",
            field("member-ids", missing.stream().map(Long::toHexString).toList()));
  }

  /** One pass over the records up to a revision. */
  private final class Pass {
    private final long lastRevision;

    /** Whether the pass makes no pauses, waits for no silent member, and always raises alarms. */
    private final boolean isUrgent;

    /** The members that were left out of a window. */
    private final Set<Long> missing = new TreeSet<>();

    private RevisionKey next;
    private int attempts;

    /** An earlier pass may have gone by the records that are disputed. */
    private boolean beganInDispute;

    private HashVote.Case ofNext;

    /** The records after this revision are new. */
    private long seenRevision = context.statePublisher().state().revision();

    private HashVote.Case ofNew;

    Pass(RevisionKey next, long lastRevision, boolean isUrgent) {
      this.isUrgent = isUrgent;
      this.ofNext = vote.newCase(isUrgent);
      this.ofNew = vote.newCase(isUrgent);
      this.next = next;
      this.lastRevision = lastRevision;
    }

    /** What exceeds one window is left to the next pass. */
    CompletableFuture<Void> compareNewRecords() {
      long revision = context.statePublisher().state().revision();
      if (revision == seenRevision) {
        return CompletableFuture.completedFuture(null);
      }
      return compare(
          new RevisionKey(seenRevision + 1, 0, false),
          revision,
          (hashes, _) -> {
            if (hashes.differ()) {
              ofNew.judge(revision, hashes);
            } else {
              seenRevision = revision;
              ofNew = vote.newCase(isUrgent);
            }
          });
    }

    CompletableFuture<Void> compareNextWindow() {
      return compare(
          next,
          lastRevision,
          (hashes, own) -> {
            if (hashes.differ()) {
              ofNext.judge(lastRevision, hashes);
            } else if (isUrgent
                || missing.containsAll(hashes.missing())
                || ++attempts == ATTEMPTS_MAX) {
              missing.addAll(hashes.missing());
              attempts = 0;
              ofNext = vote.newCase(isUrgent);
              if (own.next() == null) {
                long agreeing =
                    hashes.voters().stream().filter(id -> !missing.contains(id)).count();
                if (beganInDispute && agreeing > hashes.voters().size() / 2) {
                  endDispute();
                }
                finish(missing);
              } else {
                next = own.next();
              }
            }
          });
    }
  }
}
