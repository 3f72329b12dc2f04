// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Probe;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.admission.SpaceAccount;
import io.cairn.kernel.admission.WriteAdmission;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.request.ReadBarrier;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.ReadLanes;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.Stores;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The parts of a member that leases need: commands are applied when the test says so, in the
 * current term.
 */
final class LeaseWorld implements Proposer, QuorumConsensus {
  static final int ELECTION_MILLIS = 1000;

  private record Pending(Command<?> command, CompletableFuture<Object> answer) {}

  final VirtualTime time = new VirtualTime();
  final LeaseRegistry registry = new LeaseRegistry();
  private final StateStore store = Stores.empty();
  final StatePublisher statePublisher =
      new StatePublisher(
          new State(
              7, 10, 1, -1, store.index().published(), new RecentLog(7, 0).published(), store));
  final MemberStatus memberStatus;
  final List<Mutation> mutations = new ArrayList<>();
  final List<Command<?>> proposed = new ArrayList<>();
  final List<String> logged = new ArrayList<>();
  final LocalNetwork.Endpoint network;
  private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
  final LeaseFacade leases;
  final ServiceContext context;
  final long self;
  boolean appliesAtOnce = true;
  private long grants;
  boolean confirmsLeadership = true;
  long readIndexMillis;
  long committedAhead;
  Configuration configuration = Configuration.EMPTY;
  final List<Long> successors = new ArrayList<>();
  final List<Long> distrusted = new ArrayList<>();

  /** A member without a network. */
  LeaseWorld() {
    this(2, new LocalNetwork());
  }

  /** A member on {@code network}. */
  LeaseWorld(long self, LocalNetwork network) {
    this.self = self;
    this.network = network.join(self, url(self));
    KernelOptions options = options(self);
    this.memberStatus = new MemberStatus(options, false);
    PeerCalls calls = new PeerCalls(this.network);
    calls.serve(request ->
        switch (request) {
          case PeerRequest.KeepAlive keepAlive -> leases().serve(keepAlive);
          case PeerRequest.TimeToLive question -> leases().serve(question);
          case PeerRequest.Promote _,
              PeerRequest.ContentHash _,
              PeerRequest.WindowHash _,
              PeerRequest.Compared _,
              PeerRequest.Soundness _,
              PeerRequest.Serving _,
              PeerRequest.Fits _,
              PeerRequest.Contradicted _,
              PeerRequest.Inspect _,
              PeerRequest.MemoryLimits _,
              PeerRequest.Trace _ ->
              throw new AssertionError("this world has no members");
        });
    Lane background = time.lane("background");
    this.context =
        new ServiceContext(
            options,
            memberStatus,
            statePublisher,
            this,
            this,
            new ReadBarrier(this, statePublisher, memberStatus),
            new Callers(
                AccessControl.open(),
                (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS),
                () -> CompletableFuture.completedFuture(null)),
            time,
            background,
            new TaskGroup(time, background),
            time,
            new VirtualLog(event -> logged.add(event.message())));
    this.leases =
        new LeaseFacade(
            context,
            time,
            registry,
            new ReadLanes(time),
            new WriteAdmission(
                context,
                calls,
                new SpaceAccount(
                    statePublisher, store.engine(), () -> 0, registry::count, time, false),
                new AlarmRegistry(),
                () -> {}),
            calls,
            Probe.NONE);
  }

  private static KernelOptions options(long self) {
    TestOptions options = new TestOptions();
    options.memberId = self;
    options.leaseCheckpoints = true;
    return options.build();
  }

  static String url(long member) {
    return "http://127.0.0." + member + ":2380";
  }

  private LeaseFacade leases() {
    return leases;
  }

  /** Makes the member lead in {@code term}, with its first entry applied. */
  void lead(long term) {
    memberStatus.leadership(new Leadership(term, self, true));
    publish(term);
    time.run();
  }

  void follow(long term, long leader) {
    memberStatus.leadership(new Leadership(term, leader, false));
    time.run();
  }

  /** Publishes the next applied index. */
  void publish(long term) {
    State now = statePublisher.state();
    statePublisher.publish(
        new State(
            now.revision(),
            now.appliedIndex() + 1,
            term,
            now.compactRevision(),
            store.index().writer().publish(now.revision()),
            now.recent(),
            store));
  }

  /** Puts keys that are attached to a lease, without advancing the store's revision. */
  void attach(long lease, String... keys) {
    for (int i = 0; i < keys.length; i++) {
      store.index().writer().put(Bytes.utf8(keys[i]), 7, i, 0, lease);
    }
    publish(statePublisher.state().appliedTerm());
  }

  LeaseService.Granted grant(long id, long ttl) {
    return done(leases.grant(Caller.LOCAL, id, ttl));
  }

  CompletableFuture<LeaseService.KeptAlive> keepAlive(long id) {
    CompletableFuture<LeaseService.KeptAlive> answer =
        leases.keepAlive(Caller.LOCAL, id).toCompletableFuture();
    time.run();
    return answer;
  }

  LeaseService.TimeToLive timeToLive(long id) {
    return done(leases.timeToLive(Caller.LOCAL, id, true));
  }

  <T> T done(CompletionStage<T> stage) {
    return KernelWorld.done(time, stage);
  }

  /** Advances time and applies the commands that are proposed meanwhile. */
  void passMillisAndApply(long millis) {
    time.passMillis(millis);
    apply();
    time.run();
  }

  /** Fails the waiting proposals. */
  void dropWaiting(Reason reason) {
    for (Pending next = waiting.poll(); next != null; next = waiting.poll()) {
      next.answer.completeExceptionally(new StoreException(reason));
    }
    time.run();
  }

  /** The index of the newest grant, counting only grants. */
  long grants() {
    return grants;
  }

  /** Applies the waiting commands in the current term. */
  void apply() {
    for (Pending next = waiting.poll(); next != null; next = waiting.poll()) {
      apply(next);
    }
  }

  /** Applies the oldest waiting command. */
  void applyOne() {
    apply(waiting.remove());
  }

  private void apply(Pending pending) {
    long term = memberStatus.leadership().term();
    try {
      Object result =
          switch (pending.command) {
            case Command.LeaseGrant(long id, long ttl) -> {
              registry.grant(id, ttl, ++grants, mutations);
              yield new LeaseService.Granted(memberStatus.header(7), id, ttl);
            }
            case Command.LeaseRevoke(long id, long decided, long _) -> {
              if (decided == 0 || decided == term) {
                registry.revoke(id, mutations);
              }
              yield new HeaderResult(memberStatus.header(7));
            }
            case Command.LeaseCheckpoint(
                    List<Command.LeaseCheckpoint.Remaining> all,
                    long _,
                    long _) -> {
              all.forEach(lease -> registry.checkpoint(lease.id(), lease.ttlSeconds(), mutations));
              yield new HeaderResult(memberStatus.header(7));
            }
            default -> throw new AssertionError("not a command about leases: " + pending.command);
          };
      publish(term);
      pending.answer.complete(result);
    } catch (StoreException refusal) {
      publish(term);
      pending.answer.completeExceptionally(refusal);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // Each command gets the result that its type names; see apply.
  public <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room) {
    proposed.add(command);
    Pending pending = new Pending(command, new CompletableFuture<>());
    waiting.add(pending);
    if (appliesAtOnce) {
      time.lane("apply").execute(this::apply);
    }
    return (CompletableFuture<R>) pending.answer;
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> answer) {
    throw new AssertionError("leases change no configuration");
  }

  @Override
  public void start(StateMachine machine) {
    throw new AssertionError("this world has no log");
  }

  @Override
  public void propose(Proposal proposal) {
    throw new AssertionError("this world has no log");
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    throw new AssertionError("this world has no log");
  }

  @Override
  public CompletionStage<Long> readIndex() {
    if (readIndexMillis > 0) {
      CompletableFuture<Long> late = new CompletableFuture<>();
      long index = status().committedIndex();
      time.after(readIndexMillis * 1_000_000, context.background(), () -> late.complete(index));
      return late;
    }
    return confirmsLeadership
        ? CompletableFuture.completedFuture(status().committedIndex())
        : CompletableFuture.failedFuture(
            new ConsensusException(ConsensusException.Kind.TIMED_OUT, "no quorum"));
  }

  @Override
  public long vouchedTerm() {
    return memberStatus.leadership().term();
  }

  @Override
  public long tryReadIndex() {
    return NO_INDEX;
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    successors.add(member);
    return CompletableFuture.allOf();
  }

  @Override
  public void whenLogIsLost(Predicate<ConsensusException> takesOver) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void distrustLeader(long term) {
    distrusted.add(term);
  }

  @Override
  public long acknowledgedIndex(long member) {
    return 0;
  }

  @Override
  public ConsensusStatus status() {
    return new ConsensusStatus(
        memberStatus.leadership(),
        statePublisher.state().appliedIndex() + committedAhead,
        statePublisher.state().appliedIndex(),
        configuration);
  }

  @Override
  public void stop() {
    throw new AssertionError("this world has no log");
  }
}
