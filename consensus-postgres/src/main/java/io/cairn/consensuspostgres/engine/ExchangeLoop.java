// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.internal.Scale;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusException.Kind;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs exchanges with the journal, one at a time. An exchange is triggered by a proposal, a read, a
 * hint, missing entries or the heartbeat. All requests that arrive during an exchange are combined
 * into the next exchange.
 *
 * <p>If an exchange fails, its batch may or may not have been appended. The next exchange therefore
 * carries no batch. It only fences the failed exchange and fetches a receipt, which shows whether
 * the batch was appended. Only then may the batch be sent again (C3).
 */
@OnLane("journal")
final class ExchangeLoop {
  private static final int RESPONSE_BYTES = 512 << 10;
  private static final long NANOS_PER_MILLI = 1_000_000;

  final Attendance attendance;
  final Housekeeping housekeeping;
  final Outage outage;
  final Reachability reachability;

  private final ConsensusOptions options;
  private final Journal journal;
  private final JournalConsensus.Environment environment;
  private final Lane lane;
  private final JournalMetrics metrics;
  private final long electionNanos;
  private final Request.Sender sender;
  private final PeerGate gate;
  private final Applier applier;
  private final Proposals proposals;
  private final Reads reads = new Reads();
  private final Delivery delivery;
  private final Lineage lineage;
  private final RestoreCheck restoreCheck;
  private final Election election;
  private final Snapshots snapshots;
  private final WriteThrottle throttle;

  private long sequence;
  private boolean inFlight;
  private boolean heartbeatDue = true;
  private boolean mustSeed;
  private boolean stopped;
  private long hintedIndex;
  private long confirmedNanos;

  /** Whether the state has been made durable since the last confirmed exchange. */
  private boolean isSaved;

  /** The end of the last closed segment for which the state has been made durable. */
  private long savedBoundary;

  // The journal lane writes these two fields. Their values are immutable, so any thread may read
  // them. When a response arrives, `leadership` is updated before any waiting reads are completed
  // (C16).
  private volatile @Nullable Head head;
  private volatile Leadership leadership;

  ExchangeLoop(
      ConsensusOptions options,
      SnapshotPolicy policy,
      Journal journal,
      JournalConsensus.Environment environment,
      Lane lane,
      Inbox inbox,
      JournalMetrics metrics,
      StateMachine machine,
      List<ConfigurationChange> restoreMark)
      throws IOException {
    this.options = options;
    this.journal = journal;
    this.environment = environment;
    this.lane = lane;
    this.metrics = metrics;
    Scheduler scheduler = environment.scheduler();
    electionNanos = options.electionMillis() * NANOS_PER_MILLI;
    sender =
        new Request.Sender(
            options.clusterId(), options.memberId(), options.boot(), environment.rng().next());
    gate = PeerGate.install(environment.network(), sender.run());
    Lane snapshotLane = scheduler.lane("snapshot");
    SeenFile seen = new SeenFile(environment, snapshotLane);
    applier =
        new Applier(machine, seen, scheduler.lane("apply"), () -> lane.execute(this::applied));
    AppliedPoint recovered = applier.point();
    leadership = new Leadership(recovered.term(), 0, false);
    mustSeed = options.forceNewCluster() && recovered.index() > 0;
    lineage =
        new Lineage(
            environment, journal.location(), Math.max(recovered.index(), seen.index()), mustSeed);
    restoreCheck = new RestoreCheck(environment, journal.location(), restoreMark, electionNanos);
    proposals = new Proposals(inbox);
    delivery = new Delivery(proposals, applier);
    attendance = new Attendance(electionNanos);
    outage = new Outage(environment.log(), journal.location());
    reachability = new Reachability(options.memberId(), attendance, environment, electionNanos);
    election =
        new Election(
            options.memberId(), attendance, reachability, electionNanos, environment.rng());
    snapshots =
        new Snapshots(
            journal,
            machine,
            applier,
            environment,
            snapshotLane,
            options.snapshotBytesPerSecondMax(),
            chunkBytes -> lane.execute(() -> grantWrites(chunkBytes)));
    throttle =
        new WriteThrottle(options.heartbeatMillis() * NANOS_PER_MILLI, environment.time().nanos());
    housekeeping =
        new Housekeeping(
            journal, snapshots, attendance, delivery, environment, lane, policy, electionNanos);
  }

  @OnLane("any")
  @Nullable Head head() {
    return head;
  }

  @OnLane("any")
  ConsensusStatus status() {
    AppliedPoint applied = applier.point();
    Head known = head;
    long committed = known == null ? applied.index() : known.index();
    return new ConsensusStatus(leadership, committed, applied.index(), applied.configuration());
  }

  /** Runs once per heartbeat interval. */
  void tick() {
    if (stopped) {
      return;
    }
    long now = environment.time().nanos();
    proposals.drain(reads.arrived);
    proposals.expire(now, !applier.hasRoom());
    reads.expire(now);
    outage.tick();
    Head known = head;
    if (known != null) {
      election.followTransfer(known, now);
      // Give up leadership after two election timeouts without contact, because the other members
      // may have elected a new leader.
      if (now - confirmedNanos > 2 * electionNanos) {
        announce(election.resign(leadership.term()));
        // The database may never return, and this member may be killed while it waits.
        if (!isSaved) {
          isSaved = true;
          applier.makeDurable();
        }
      }
    }
    reachability.tick(leadership, applier.point().configuration(), now);
    heartbeatDue = true;
    advance();
    var _ =
        environment
            .scheduler()
            .after(options.heartbeatMillis() * NANOS_PER_MILLI, lane, this::tick);
  }

  /** Called when another member reports that the log has reached {@code index}. */
  void hinted(long index) {
    hintedIndex = Math.max(hintedIndex, index);
    advance();
  }

  /** Called when the upload of a snapshot is overdue, and allows only this many further bytes. */
  void granted(int bytes) {
    throttle.grant(bytes, environment.time().nanos());
    advance();
  }

  private void grantWrites(int chunkBytes) {
    Configuration members = applier.point().configuration();
    int bytes = UploadPacer.grantBytes(chunkBytes, members.voters().size());
    tellOthers(members, ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
    granted(bytes);
  }

  void transfer(long to, CompletableFuture<Void> done) {
    if (stopped) {
      done.completeExceptionally(new ConsensusException(Kind.STOPPED, "the member has stopped"));
      return;
    }
    election.transfer(to, status(), environment.time().nanos(), done);
    advance();
  }

  private void applied() {
    Head known = head;
    if (stopped || known == null) {
      return;
    }
    delivery.deliver(List.of());
    advance();
  }

  /** Begins an exchange with the journal if one is needed and none is in flight. */
  void advance() {
    if (stopped || inFlight || outage.isPausing()) {
      return;
    }
    if (mustSeed) {
      seed();
      return;
    }
    proposals.drain(reads.arrived);
    Head known = head;
    Request.Append append = known == null ? null : nextAppend(known);
    boolean canFetch = applier.hasRoom() && (known == null || delivery.held() >= known.start());
    boolean isBehind = known == null || delivery.held() < Math.max(known.index(), hintedIndex);
    if (heartbeatDue
        || proposals.isInDoubt()
        || append != null
        || !reads.isEmpty()
        || (canFetch && isBehind)) {
      exchange(append, canFetch ? Scale.bytes(RESPONSE_BYTES) : 0);
    }
  }

  private Request.@Nullable Append nextAppend(Head known) {
    if (proposals.isInDoubt() || !known.isComplete()) {
      return null;
    }
    if (restoreCheck.isWaiting()) {
      return restoreCheck.findMark();
    }
    if (known.index() == 0 && !options.bootstrap().isEmpty()) {
      List<Entry> founders = options.bootstrap().stream().map(Entry::of).toList();
      return new Request.Append(founders.size(), BatchFormat.encode(founders), true, 0, 0);
    }
    Request.Append campaign = election.campaign(known, applier.point());
    long allowed = throttle.allowedBytes(environment.time().nanos());
    return campaign != null || !proposals.hasSendable(allowed)
        ? campaign
        : proposals.send(sequence + 1, allowed);
  }

  private void exchange(Request.@Nullable Append append, int bytesMax) {
    heartbeatDue = false;
    hintedIndex = 0;
    reads.exchangeBegins();
    if (append != null) {
      metrics.appendedBytes.add(append.data().length());
      throttle.sent(append.data().length());
    }
    long begun = environment.time().nanos();
    Request request =
        new Request(
            sender,
            ++sequence,
            lineage.epoch(),
            lineage.seen(),
            delivery.held(),
            bytesMax,
            append,
            restoreCheck.isWaiting());
    await(
        journal.exchange(request),
        response -> {
          metrics.exchanges.record(environment.time().nanos() - begun);
          judge(response, append != null);
        });
  }

  /**
   * Creates the journal with a log that begins after this member's applied index. {@link
   * Housekeeping} then stores the member's state as a snapshot.
   */
  private void seed() {
    AppliedPoint point = applier.point();
    await(
        journal.create(options.clusterId(), point.index(), point.term(), lineage.epoch()),
        _ -> mustSeed = false);
  }

  private <T> void await(CompletionStage<T> call, Consumer<T> confirmed) {
    inFlight = true;
    lane.whenDone(
        call,
        (result, failure) -> {
          inFlight = false;
          if (stopped) {
            return;
          }
          if (failure == null) {
            confirmed.accept(result);
          } else {
            failed(JournalException.describe(failure));
          }
          advance();
        });
  }

  private void failed(String why) {
    metrics.failures.increment();
    outage.failed(why);
    heartbeatDue = true;
  }

  private void judge(Response response, boolean hadAppend) {
    switch (response.verdict()) {
      case ACCEPTED -> accept(response, hadAppend);
      case OTHER_CLUSTER ->
          failed(
              ("the journal belongs to cluster %x, but this member's data directory belongs to"
                      + " cluster %x; specify the right database and schema, or start with an empty"
                      + " data directory")
                  .formatted(response.head().cluster(), options.clusterId()));
      case LOST -> exit(lineage.lost());
      case FENCED ->
          exit(
              "another process has used the journal in %s as member %x: this data directory is a copy, or it has been copied; start with an empty data directory"
                  .formatted(journal.location(), options.memberId()));
    }
  }

  private void accept(Response response, boolean hadAppend) {
    Head confirmed = response.head();
    lineage.follow(confirmed);
    restoreCheck.observe(confirmed);
    head = confirmed;
    isSaved = false;
    confirmedNanos = environment.time().nanos();
    proposals.settle(response.receipt());
    // While the database's disk is full, an exchange that appends nothing may still succeed. So the
    // outage is considered over only if this exchange had a batch, or if no proposal is waiting.
    if (hadAppend || !proposals.hasSendable(Long.MAX_VALUE)) {
      outage.ended(hadAppend);
    }
    AppliedPoint applied = applier.point();
    announce(election.observe(confirmed, applied.configuration()));
    try {
      delivery.deliver(response.batches());
    } catch (IllegalArgumentException damaged) {
      exit(
          "the batch after index %d in %s is damaged (%s); check the database, and stop all members. Restore a backup, or continue with a member that has applied the batch. %s"
              .formatted(
                  delivery.held(), journal.location(), damaged.getMessage(), Lineage.HOW_TO_SEED));
      return;
    }
    reads.complete(confirmed.index());
    if (response.receipt().sequence() == sequence) {
      tellOthers(
          applied.configuration(),
          ByteBuffer.allocate(Long.BYTES).putLong(confirmed.index()).array());
    }
    // A closed segment is soon dropped. A member that lost its entries in a crash would depend on
    // the snapshot, which a diverged leader may have stored.
    if (savedBoundary < confirmed.boundary() && confirmed.boundary() <= applied.index()) {
      savedBoundary = confirmed.boundary();
      applier.beginMakingDurable();
    }
    gate.observe(response.members());
    attendance.observe(response.members(), applied.configuration(), confirmedNanos);
    election.followTransfer(confirmed, confirmedNanos);
    housekeeping.step(confirmed, leadership.self(), applied.index());
  }

  /** The length of a message tells its kind. Members ignore the lengths that they do not know. */
  private void tellOthers(Configuration members, byte[] message) {
    Bytes hint = Bytes.of(message);
    for (List<Long> group : List.of(members.voters(), members.learners())) {
      for (long member : group) {
        if (member != options.memberId()) {
          environment.network().send(member, PeerNetwork.Channel.CONSENSUS, hint);
        }
      }
    }
  }

  private void announce(Leadership next) {
    if (!next.equals(leadership)) {
      leadership = next;
      applier.announce(next);
      environment
          .log()
          .info(
              next.leader() == 0 ? "no leader is known" : "elected leader",
              field("leader-member-id", Long.toHexString(next.leader())),
              field("term", next.term()));
    }
  }

  /** Terminates the process once the state is durable, because it may be the last copy. */
  private void exit(String message) {
    applier.makeDurable();
    stop(() -> {
      throw environment.exit().fail(message, new ConsensusException(Kind.LOG, message));
    });
  }

  /**
   * Completes all waiting requests, and runs {@code ended} after the last call to the state
   * machine.
   */
  void stop(Runnable ended) {
    stopped = true;
    proposals.drain(reads.arrived);
    proposals.stop();
    reads.stop();
    election.failTransfer(Kind.STOPPED, "the member has stopped");
    snapshots.stop(() -> applier.stop(ended));
  }
}
