// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Probe;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.admission.WriteAdmission;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.LeaderConfirmation;
import io.cairn.kernel.peer.LeaderForwarder;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.request.ReadBarrier;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.request.WaitingRequests;
import io.cairn.kernel.state.ReadLanes;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The lease service.
 *
 * <p>Granting and revoking a lease go through the log. Keep-alive and time-to-live requests do not:
 * the leader serves them using its own clock, and other members forward them to the leader.
 */
@ThreadSafe
public final class LeaseFacade implements LeaseService, AutoCloseable {
  private final LeaseRegistry registry;
  private final LeasePermissions permissions;
  private final LeaseReads reads;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final ReadBarrier barrier;
  private final Callers callers;
  private final WriteAdmission admission;
  private final Lane lane;
  private final TaskGroup tasks;
  private final LeaseClock clock;
  private final LeaseRenewer renewer;
  private final LeaseExpiry expiry;
  private final LeaseCheckpointer checkpointer;
  private final boolean writesCheckpoints;
  private final LeaderForwarder leaderForwarder;

  private final LeaseIds ids;
  private final long minTtlSeconds;
  private final LeaseMetrics metrics = new LeaseMetrics();

  // For each open stream, the action that ends it if this member cannot serve it.
  private final Set<Runnable> streams = Collections.synchronizedSet(new LinkedHashSet<>());

  /**
   * Subscribes to the lease registry, to published states and to changes of the leader. The service
   * must therefore be created before the first entry is applied.
   *
   * @param leaseTime the clock by which leases expire
   */
  public LeaseFacade(
      ServiceContext context,
      TimeSource leaseTime,
      LeaseRegistry registry,
      ReadLanes readLanes,
      WriteAdmission admission,
      PeerCalls calls,
      Probe probe) {
    KernelOptions options = context.options();
    Scheduler scheduler = context.scheduler();
    this.registry = registry;
    this.statePublisher = context.statePublisher();
    AttachedKeys attached = AttachedKeys.published(statePublisher);
    this.permissions = new LeasePermissions(registry, attached);
    this.reads = new LeaseReads(readLanes);
    this.memberStatus = context.memberStatus();
    this.proposer = context.proposer();
    this.barrier = context.barrier();
    this.callers = context.callers();
    this.admission = admission;
    this.lane = scheduler.lane("lease");
    this.tasks = new TaskGroup(scheduler, lane);
    this.clock = new LeaseClock(leaseTime);
    this.checkpointer = new LeaseCheckpointer(clock, proposer, tasks);
    this.renewer =
        new LeaseRenewer(
            context,
            registry,
            attached,
            reads,
            clock,
            checkpointer,
            new LeaderConfirmation(context, calls, lane),
            lane);
    this.expiry = new LeaseExpiry(clock, proposer, tasks, options.requestTimeoutMillis(), probe);
    this.writesCheckpoints = options.cluster().leaseCheckpoints();
    this.leaderForwarder = new LeaderForwarder(context, renewer::isKeeping, calls, lane);

    this.ids = new LeaseIds(options.memberId(), context.time());
    this.minTtlSeconds = minTtlSeconds(options.electionMillis());
    PrimaryLessor primaryLessor =
        new PrimaryLessor(registry, clock, statePublisher, options.electionMillis());
    registry.listen(clock);
    registry.listen(metrics);
    memberStatus.whenAvailabilityChanges(
        () -> lane.execute(() -> List.copyOf(streams).forEach(Runnable::run)));
    memberStatus.listen(primaryLessor::leadership);
    statePublisher.listen((before, after) -> primaryLessor.published(after));
  }

  /**
   * Returns the smallest TTL that is granted: 1.5 election timeouts, rounded up to whole seconds.
   */
  static long minTtlSeconds(int electionMillis) {
    return Math.ceilDiv(electionMillis * 3L / 2, 1000L);
  }

  /** Starts to revoke expired leases. */
  public void start() {
    expiry.start();
    if (writesCheckpoints) {
      checkpointer.start();
    }
  }

  /** Reports the lease metrics to {@code sink}. */
  public void collect(MetricSink sink) {
    metrics.collect(sink, clock.renewals(), expiry.expired());
  }

  /** Stops revoking expired leases, and refuses the requests that are waiting for a leader. */
  @Override
  public void close() {
    leaderForwarder.stop();
    clock.demote();
    tasks.stop();
  }

  @Override
  public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
    Reason refusal = memberStatus.rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    long chosen = id == 0 ? ids.next() : id;
    Command.LeaseGrant grant = new Command.LeaseGrant(chosen, Math.max(ttlSeconds, minTtlSeconds));
    return admission.admitLease(caller, registry.count(), () -> propose(caller, grant));
  }

  @Override
  public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
    return propose(caller, Command.LeaseRevoke.asked(id));
  }

  @Override
  public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
    return identify(
        caller,
        identity -> {
          AccessView access = callers.view();
          if (!access.enabled() || permissions.isSurelyWriter(access, identity, id)) {
            return renew(caller, id);
          }
          return reads.run(() -> {
            Reason denied = permissions.rejectionToWrite(access, identity, id);
            return denied != null ? StoreFutures.refused(denied) : renew(caller, id);
          });
        });
  }

  private CompletableFuture<KeptAlive> renew(Caller caller, long id) {
    if (memberStatus.availability().divertsRenewalsOf(caller)) {
      return StoreFutures.refused(Availability.USE_ANOTHER_MEMBER);
    }
    // As in etcd, the header's revision is sampled before the renewal.
    CompletableFuture<KeptAlive> renewal =
        leaderForwarder.run(caller, new RenewalWork(id, statePublisher.state().revision()));
    memberStatus.waiting().add(WaitingRequests.Kind.RENEWAL, caller, renewal);
    return renewal;
  }

  @Override
  public Renewals open(Caller caller, Consumer<Reason> end) {
    // Check for a leader when the stream opens, but not for each keep-alive. Otherwise a leader
    // election would close the stream.
    Caller withoutLeaderRequirement =
        caller.requireLeader()
            ? new Caller(
                caller.token(), caller.certificateName(), false, caller.viaGateway(), caller.call())
            : caller;
    Reason refusal = memberStatus.rejectionOfStream(caller, memberStatus.rejectionFor(caller));
    if (refusal != null) {
      throw new StoreException(refusal);
    }
    Runnable endIfUnavailable =
        () -> {
          if (memberStatus.availability().lacksLeaderFor(caller)) {
            end.accept(new Reason.NoLeader());
          } else if (memberStatus.availability().divertsRenewalsOf(caller)) {
            end.accept(Availability.USE_ANOTHER_MEMBER);
          }
        };
    streams.add(endIfUnavailable);

    return new Renewals() {
      @Override
      public CompletionStage<KeptAlive> keepAlive(long id) {
        return LeaseFacade.this.keepAlive(withoutLeaderRequirement, id);
      }

      @Override
      public void close() {
        streams.remove(endIfUnavailable);
      }
    };
  }

  @Override
  public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
    return identify(
        caller,
        identity ->
            StoreFutures.then(
                askTimeToLive(caller, id, keys),
                // Keys may be attached to the lease while the request runs, so check the permission
                // against the keys that the response actually contains.
                found -> {
                  Reason denied =
                      LeasePermissions.rejectionToRead(callers.view(), identity, found.keys());
                  return denied != null
                      ? StoreFutures.refused(denied)
                      : CompletableFuture.completedFuture(found);
                }));
  }

  private CompletableFuture<TimeToLive> askTimeToLive(Caller caller, long id, boolean keys) {
    CompletableFuture<TimeToLive> found =
        leaderForwarder.run(caller, new TimeToLiveWork(caller, id, keys));
    memberStatus.waiting().add(WaitingRequests.Kind.READ, caller, found);
    return found;
  }

  @Override
  public CompletionStage<Leases> list(Caller caller) {
    return list(caller, false);
  }

  /** Lists the leases that have keys, all of which the caller may read. */
  public CompletionStage<Leases> listOwn(Caller caller) {
    return list(caller, true);
  }

  private CompletionStage<Leases> list(Caller caller, boolean onlyOwn) {
    return identify(
        caller,
        identity ->
            StoreFutures.then(
                barrier.pass(caller), _ -> reads.run(() -> list(caller, identity, onlyOwn))));
  }

  private CompletableFuture<Leases> list(Caller caller, Identity identity, boolean onlyOwn) {
    List<Lease> leases = new ArrayList<>();
    AccessView access = callers.view();
    for (Lease lease : registry.listLeases()) {
      // This comes first, because anybody may read a lease that has no keys yet.
      boolean isWanted = !onlyOwn || permissions.hasKeys(lease.id());
      Reason refusal =
          caller.call().ended()
              ? new Reason.CallCanceled()
              : permissions.rejectionToRead(access, identity, lease.id());
      if (refusal != null && !(onlyOwn && refusal instanceof Reason.PermissionDenied)) {
        return StoreFutures.refused(refusal);
      }
      if (refusal == null && isWanted) {
        leases.add(lease);
      }
    }
    return CompletableFuture.completedFuture(new Leases(header(), clock.sortByDeadline(leases)));
  }

  /** Reads linearizably whether a key in {@code range} is attached to a lease. */
  public CompletionStage<Boolean> hasKeyIn(long id, KeyRange range, Caller caller) {
    AttachedKeys keys = AttachedKeys.published(statePublisher);
    // The scan stops for a call that has ended, so abandoned requests do not pile up.
    return StoreFutures.then(
        barrier.pass(caller),
        _ ->
            reads.run(() ->
                CompletableFuture.completedFuture(
                    !keys.allMatch(id, key -> !caller.call().ended() && !range.contains(key)))));
  }

  /** Handles a keep-alive that another member has forwarded to the leader. */
  public CompletionStage<PeerResponse> serve(PeerRequest.KeepAlive request) {
    return renewer.serve(request);
  }

  /** Handles a forwarded request for the remaining time of a lease. */
  public CompletionStage<PeerResponse> serve(PeerRequest.TimeToLive request) {
    return renewer.serve(request);
  }

  /** Renews a lease. */
  private final class RenewalWork implements LeaderForwarder.Work<KeptAlive> {
    private final long id;
    private final long revision;

    private RenewalWork(long id, long revision) {
      this.id = id;
      this.revision = revision;
    }

    @Override
    public void locally(CompletableFuture<KeptAlive> result, Runnable again) {
      renewer.renew(id, revision, result, again);
    }

    @Override
    public PeerRequest request() {
      return renewer.forwarded(id);
    }

    @Override
    public CompletableFuture<KeptAlive> fromLeader(PeerResponse result) {
      if (result instanceof PeerResponse.KeptAlive(long ttl)) {
        return CompletableFuture.completedFuture(
            new KeptAlive(memberStatus.header(revision), id, ttl));
      }
      throw new IllegalArgumentException("unexpected response to a keep-alive: " + result);
    }
  }

  /**
   * Queries the remaining time of a lease. Only the leader knows that time. The keys are read
   * locally: every member knows them, and they could be too many for a message between members.
   */
  private final class TimeToLiveWork implements LeaderForwarder.Work<TimeToLive> {
    private final Caller caller;
    private final long id;
    private final boolean keys;

    private TimeToLiveWork(Caller caller, long id, boolean keys) {
      this.caller = caller;
      this.id = id;
      this.keys = keys;
    }

    @Override
    public void locally(CompletableFuture<TimeToLive> result, Runnable again) {
      renewer.timeToLive(id, keys, result, again);
    }

    @Override
    public PeerRequest request() {
      return new PeerRequest.TimeToLive(id, false);
    }

    @Override
    public CompletableFuture<TimeToLive> fromLeader(PeerResponse result) {
      if (result instanceof PeerResponse.TimeToLive(long ttl, long granted, List<Bytes> _)) {
        return keys
            ? StoreFutures.then(
                barrier.pass(caller), state -> reads.run(() -> withKeys(ttl, granted)))
            : CompletableFuture.completedFuture(
                new TimeToLive(header(), id, ttl, granted, List.of()));
      }
      throw new IllegalArgumentException(
          "unexpected response to a time-to-live request: " + result);
    }

    private CompletableFuture<TimeToLive> withKeys(long ttl, long granted) {
      return CompletableFuture.completedFuture(
          new TimeToLive(header(), id, ttl, granted, renewer.findKeys(id)));
    }
  }

  private <R> CompletableFuture<R> propose(Caller caller, Command<R> command) {
    return identify(caller, identity -> proposer.propose(command, identity, caller));
  }

  /**
   * Runs {@code action} with the caller's identity. The request is refused instead if the member's
   * status or access control does not allow it.
   */
  private <R> CompletableFuture<R> identify(
      Caller caller, Function<Identity, CompletableFuture<R>> action) {
    Reason refusal = memberStatus.rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    return callers.known(caller, action);
  }

  private ResponseHeader header() {
    return memberStatus.header(statePublisher.state().revision());
  }
}
