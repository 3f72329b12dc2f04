// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.internal.UniqueLanes;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.RestorableLog;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consensus engine whose log is a journal that all members share. It implements rules C1 to C16.
 */
@ThreadSafe
public final class JournalConsensus implements RestorableLog, MetricSource, HealthCheck {
  /** The minimum size that a log segment must reach before the server stores a snapshot. */
  public static final long SEGMENT_BYTES_MIN = 16 << 20;

  private static final String LANE = "journal";

  /** The environment in which the engine runs. The disk is the member's data directory. */
  public record Environment(
      Disk disk,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog log,
      ProcessExit exit,
      PeerNetwork network) {}

  private final ConsensusOptions options;
  private final SnapshotPolicy policy;
  private final boolean keepsRevision;
  private final Journal journal;
  private final Environment environment;
  private final Lane lane;
  private final Inbox inbox;
  private final JournalMetrics metrics = new JournalMetrics();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // The highest log index that peers have announced. A task on the journal lane picks up the value.
  // The value is 0 while no such task is queued.
  private final AtomicLong hint = new AtomicLong();

  // Set before the start, perhaps by another thread.
  private volatile List<ConfigurationChange> restoreMark = List.of();

  // The start method sets this field once. Any thread may read it.
  private volatile @Nullable ExchangeLoop loop;

  // Set when the journal lane fails or the engine stops. Any thread may read it.
  private volatile boolean hasLoopEnded;

  /** Creates an engine that owns {@code journal}. */
  public JournalConsensus(
      ConsensusOptions options, long segmentBytesMin, Journal journal, Environment given) {
    this(options, segmentBytesMin, false, false, journal, given);
  }

  /**
   * Creates an engine that owns {@code journal}.
   *
   * @param acceptsDataLoss whether the member may load a distrusted snapshot
   * @param keepsRevision whether the operator vouches for a journal that is in doubt (J8)
   */
  public JournalConsensus(
      ConsensusOptions options,
      long segmentBytesMin,
      boolean acceptsDataLoss,
      boolean keepsRevision,
      Journal journal,
      Environment given) {
    this.options = options;
    this.policy = new SnapshotPolicy(segmentBytesMin, acceptsDataLoss);
    this.keepsRevision = keepsRevision;
    this.journal = journal;
    this.environment =
        new Environment(
            given.disk(),
            new WatchedScheduler(new UniqueLanes(given.scheduler()), this::laneFailed),
            given.time(),
            given.rng().split("journal"),
            given.log(),
            given.exit(),
            given.network());
    this.lane = environment.scheduler().lane(LANE);
    this.inbox = new Inbox(options, () -> onLoop(ExchangeLoop::advance));
  }

  @Override
  public void markRestoreWith(List<ConfigurationChange> changes) {
    restoreMark = keepsRevision ? List.of() : List.copyOf(changes);
  }

  @Override
  @ActsAs("any")
  public void start(StateMachine machine) {
    try {
      loop =
          new ExchangeLoop(
              options, policy, journal, environment, lane, inbox, metrics, machine, restoreMark);
    } catch (IOException e) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG,
          "cannot use the data directory: %s; check the disk, or start with a new data directory, which is filled from the database"
              .formatted(e.getMessage()),
          e);
    }
    environment.network().receive(PeerNetwork.Channel.CONSENSUS, this::received);
    started.complete(null);
    onLoop(ExchangeLoop::tick);
  }

  private void received(long from, Bytes message) {
    if (message.length() == Reachability.REPORT_BYTES) {
      Objects.requireNonNull(loop).reachability.received(from, message);
      return;
    }
    if (message.length() == Integer.BYTES) {
      int bytes = message.asByteBuffer().getInt();
      lane.execute(() -> Objects.requireNonNull(loop).granted(bytes));
      return;
    }
    long index = message.length() == Long.BYTES ? message.asByteBuffer().getLong() : 0;
    if (index > 0 && hint.getAndAccumulate(index, Math::max) == 0) {
      lane.execute(() -> Objects.requireNonNull(loop).hinted(hint.getAndSet(0)));
    }
  }

  /** The loop outlives a failure of another lane, so that the member can transfer leadership. */
  private void laneFailed(String name) {
    if (name.equals(LANE)) {
      hasLoopEnded = true;
    }
    ended.complete(null);
  }

  private void onLoop(Consumer<ExchangeLoop> task) {
    ExchangeLoop running = loop;
    if (running != null) {
      lane.execute(() -> task.accept(running));
    }
  }

  @Override
  public void propose(Proposal proposal) {
    offer(new Entry(proposal.payload(), null), proposal);
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    offer(Entry.of(change), proposal);
  }

  private void offer(Entry entry, Proposal proposal) {
    DropReason refusal =
        inbox.offer(new PendingProposal(entry, proposal, deadline()), proposal.isFromBusyClient());
    if (refusal != null) {
      proposal.dropped(refusal);
    }
  }

  private long deadline() {
    return environment.time().nanos()
        + TimeUnit.MILLISECONDS.toNanos(options.requestTimeoutMillis());
  }

  @Override
  public CompletionStage<Long> readIndex() {
    CompletableFuture<Long> index = new CompletableFuture<>();
    return inbox.offer(new Inbox.Read(index, deadline())) ? index : notRunning();
  }

  private static <T> CompletionStage<T> notRunning() {
    return CompletableFuture.failedFuture(
        new ConsensusException(ConsensusException.Kind.STOPPED, "the member is not running"));
  }

  /**
   * A read index is never available locally. Another member can append at any time, so even a sole
   * voter has to query the journal.
   */
  @Override
  public long tryReadIndex() {
    return NO_INDEX;
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    if (loop == null || hasLoopEnded) {
      return notRunning();
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    onLoop(running -> running.transfer(member, done));
    return done;
  }

  @Override
  public ConsensusStatus status() {
    ExchangeLoop running = loop;
    return running == null
        ? new ConsensusStatus(Leadership.NONE, 0, 0, Configuration.EMPTY)
        : running.status();
  }

  @Override
  public long acknowledgedIndex(long member) {
    ExchangeLoop running = loop;
    return running == null ? 0 : running.attendance.held(member);
  }

  @Override
  public long silentNanos(long member) {
    ExchangeLoop running = loop;
    return running == null ? 0 : running.attendance.silentNanos(member);
  }

  @Override
  public long branch() {
    ExchangeLoop running = loop;
    Head head = running == null ? null : running.head();
    return head == null ? 0 : head.branch();
  }

  @Override
  public CompletionStage<Void> distrustSnapshot() {
    CompletableFuture<Void> marked = new CompletableFuture<>();
    var _ = started.thenRun(() -> onLoop(running -> running.housekeeping.distrustSnapshot(marked)));
    return marked;
  }

  private boolean isAvailable() {
    ExchangeLoop running = loop;
    return running != null && running.outage.isAvailable();
  }

  @Override
  public List<Problem> problems() {
    ExchangeLoop running = loop;
    if (running != null && running.reachability.isCutOff()) {
      return List.of(
          new Problem(
              Severity.FAILURE,
              "This member cannot reach the leader, so it cannot renew leases.",
              "Check the network between the members, and the leader's peer URLs."));
    }
    return isAvailable()
        ? List.of()
        : List.of(
            new Problem(
                Severity.FAILURE,
                "This member cannot use the database that keeps the log.",
                "The member's log names the cause. The member continues when the database is"
                    + " back."));
  }

  @Override
  public void collect(MetricSink sink) {
    ExchangeLoop running = loop;
    metrics.collect(sink, inbox.pending(), isAvailable(), running == null ? null : running.head());
  }

  @Override
  public void stop() {
    hasLoopEnded = true;
    inbox.close();
    if (loop != null) {
      onLoop(running -> running.stop(() -> ended.complete(null)));
      ended.join();
    }
    journal.close();
  }
}
