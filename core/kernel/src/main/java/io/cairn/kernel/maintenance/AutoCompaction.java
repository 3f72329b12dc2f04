// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Scale;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the history automatically while this member is the leader. It retains either a period of
 * time or a number of revisions.
 *
 * <p>If the retention is a period T, the current revision is sampled every six minutes, or every
 * T/10 if that is shorter. Once T has passed since the start, the store is compacted to the sampled
 * revision whose age is T. The compaction is repeated every hour, or every T if that is shorter. If
 * the retention is N revisions, the store is compacted every five minutes, to the current revision
 * minus N. A failed compaction is tried again at the next sample.
 */
@OnLane("background")
public final class AutoCompaction {
  /** A policy that chooses the compact revision. */
  private interface Policy {
    /** The policy's name, as it appears in log messages. */
    String name();

    /** The time until {@link #wanted} is called again. */
    long intervalNanos();

    /** Records the current revision, whether or not this member is the leader. */
    void sample(long revision);

    /** Returns the revision to compact to now, or 0 if no compaction is due. */
    long wanted(long revision);

    /** Records that the compact revision is at least {@code revision}. */
    void reached(long revision);
  }

  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long FIVE_MINUTES_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final Retention retention;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final TaskGroup tasks;
  private final TimeSource time;

  private final EventLog log;

  /** Whether a compaction proposal is in flight. */
  private boolean proposing;

  public AutoCompaction(
      Retention retention,
      StatePublisher statePublisher,
      MemberStatus memberStatus,
      Proposer proposer,
      TaskGroup tasks,
      TimeSource time,
      EventLog log) {
    this.retention = retention;
    this.statePublisher = statePublisher;
    this.memberStatus = memberStatus;
    this.proposer = proposer;
    this.tasks = tasks;
    this.time = time;

    this.log = log;
  }

  /** Starts automatic compaction. */
  @OnLane("any")
  public void start() {
    switch (retention) {
      case Retention.Everything _ -> {}
      case Retention.Period(long nanos) -> start(new ByTime(nanos, time));
      case Retention.Revisions(long count) -> start(new ByNumber(count));
    }
  }

  private void start(Policy policy) {
    policy.sample(statePublisher.state().revision());
    tasks.every(policy.intervalNanos(), () -> due(policy));
  }

  private void due(Policy policy) {
    boolean active = memberStatus.leadership().self() && !proposing;
    long compactRevision = active ? policy.wanted(statePublisher.state().revision()) : 0;
    if (compactRevision > 0) {
      proposing = true;
      log.info(
          "starting auto " + policy.name() + " compaction", field("revision", compactRevision));
      tasks.whenDone(
          proposer.propose(new Command.Compaction(new CompactRequest(compactRevision, false))),
          (_, failure) -> compacted(policy, compactRevision, failure));
    }
    policy.sample(statePublisher.state().revision());
  }

  private void compacted(Policy policy, long compactRevision, @Nullable Throwable failure) {
    proposing = false;
    boolean reached =
        failure == null
            || (failure instanceof StoreException refusal
                && refusal.reason() instanceof Reason.Compacted);
    if (reached) {
      policy.reached(compactRevision);
      log.info(
          "completed auto " + policy.name() + " compaction", field("revision", compactRevision));
    } else {
      log.warn(
          "failed auto " + policy.name() + " compaction",
          field("revision", compactRevision),
          field("error", String.valueOf(failure)));
    }
  }

  /** The policy that retains the revisions of a recent period. */
  private static final class ByTime implements Policy {
    private final long periodNanos;
    private final TimeSource time;
    private final ArrayDeque<Long> samples = new ArrayDeque<>();
    private final int samplesMax;
    private long waitNanos;
    private long reachedNanos;
    private long reachedRevision;

    ByTime(long periodNanos, TimeSource time) {
      this.periodNanos = periodNanos;
      this.time = time;
      this.samplesMax = Math.toIntExact(periodNanos / intervalNanos()) + 1;
      this.waitNanos = periodNanos;
      this.reachedNanos = time.nanos();
    }

    @Override
    public String name() {
      return "periodic";
    }

    @Override
    public long intervalNanos() {
      return Math.max(1, Math.min(periodNanos, HOUR_NANOS) / 10);
    }

    @Override
    public void sample(long revision) {
      samples.add(revision);
      if (samples.size() > samplesMax) {
        samples.remove();
      }
    }

    @Override
    public long wanted(long revision) {
      long oldest = samples.getFirst();
      if (time.nanos() - reachedNanos < waitNanos || oldest == reachedRevision) {
        return 0;
      }
      // Only the first compaction waits for the whole retention period.
      waitNanos = Math.min(periodNanos, HOUR_NANOS);
      return oldest;
    }

    @Override
    public void reached(long revision) {
      reachedRevision = revision;
      reachedNanos = time.nanos();
    }
  }

  /** The policy that retains a fixed number of revisions. */
  private static final class ByNumber implements Policy {
    private final long count;
    private long reachedRevision;

    ByNumber(long count) {
      this.count = count;
    }

    @Override
    public String name() {
      return "revision";
    }

    @Override
    public long intervalNanos() {
      return Scale.nanos(FIVE_MINUTES_NANOS);
    }

    @Override
    public void sample(long revision) {
      // The policy needs only the current revision.
    }

    @Override
    public long wanted(long revision) {
      long compactRevision = revision - count;
      return compactRevision > 0 && compactRevision != reachedRevision ? compactRevision : 0;
    }

    @Override
    public void reached(long revision) {
      reachedRevision = revision;
    }
  }
}
