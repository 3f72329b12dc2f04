// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The status of this member in its cluster: the leader, whether this member is a learner, and the
 * fields of response headers.
 */
@ThreadSafe
public final class MemberStatus {
  /** A listener for leadership changes. It is called on the apply lane and must return quickly. */
  @FunctionalInterface
  public interface Listener {
    /** Called when the leader has changed or has been lost. */
    void leadership(Leadership leadership);
  }

  private final long clusterId;
  private final long memberId;
  private final boolean learnerServesReads;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> withdrawalActions = new CopyOnWriteArrayList<>();
  private final List<Runnable> disputeActions = new CopyOnWriteArrayList<>();
  private final List<Runnable> availabilityActions = new CopyOnWriteArrayList<>();
  private final List<LongConsumer> watchMovers = new CopyOnWriteArrayList<>();
  private final WaitingRequests waiting = new WaitingRequests();
  private final UnsettledWrites unsettledWrites = new UnsettledWrites();
  // The apply lane writes `leadership` and `learner`. Any thread may read the fields below, which
  // need not be consistent with each other.
  private volatile Leadership leadership = Leadership.NONE;
  private volatile boolean learner;
  private volatile boolean isWithdrawn;
  private volatile boolean isDisputed;
  private volatile Availability availability = Availability.FULL;
  private final LongAdder leaderChanges = new LongAdder();

  /** Creates the status of a member that does not know a leader yet. */
  public MemberStatus(KernelOptions options, boolean learnerServesReads) {
    this.learnerServesReads = learnerServesReads;
    this.clusterId = options.clusterId();
    this.memberId = options.memberId();
  }

  /** Returns the current leader, as far as this member knows. */
  public Leadership leadership() {
    return leadership;
  }

  /** Whether this member is a learner. */
  public boolean isLearner() {
    return learner;
  }

  /** Returns the number of leader changes that this member has seen. */
  public long leaderChanges() {
    return leaderChanges.sum();
  }

  /** This member's id. */
  public long memberId() {
    return memberId;
  }

  /** Builds a response header with {@code revision} and the current term and leader. */
  public ResponseHeader header(long revision) {
    Leadership current = leadership;
    return new ResponseHeader(clusterId, memberId, revision, current.term(), current.leader());
  }

  /**
   * Checks whether this member may serve a request. This check applies to all requests except the
   * few that learners may serve.
   *
   * @return why the request is refused, or null
   */
  public @Nullable Reason rejectionFor(Caller caller) {
    return learner ? new Reason.NotSupportedForLearner() : rejectionWithoutLeader(caller);
  }

  /**
   * Checks whether this member may serve a linearizable read, a watch or a login. Returns the
   * reason for refusal, or null.
   */
  public @Nullable Reason rejectionOfRead(Caller caller) {
    return learnerServesReads ? rejectionWithoutLeader(caller) : rejectionFor(caller);
  }

  /**
   * Returns a refusal if the caller requires a leader and there is none, or if this member has been
   * withdrawn from service. Requests that are allowed on a learner need no other status check.
   */
  public @Nullable Reason rejectionWithoutLeader(Caller caller) {
    if (isWithdrawn) {
      return new Reason.Stopped();
    }
    return caller.requireLeader() && leadership.leader() == 0 ? new Reason.NoLeader() : null;
  }

  /** Returns a refusal if no key may be read, because it is unknown whose data is right. */
  public @Nullable Reason rejectionOfKeys() {
    return isDisputed ? new Reason.CorruptCluster() : null;
  }

  public boolean isDisputed() {
    return isDisputed;
  }

  /** Called on the apply lane with each published state. */
  public void disputed(boolean next) {
    if (next != isDisputed) {
      isDisputed = next;
      disputeActions.stream().filter(_ -> next).forEach(Runnable::run);
    }
  }

  /** Registers an action to run when a dispute begins. It must not block. */
  public void whenDisputed(Runnable action) {
    disputeActions.add(action);
  }

  /**
   * Refuses all further requests, because this member's data is wrong. Any thread may call this
   * method.
   */
  public void withdraw() {
    isWithdrawn = true;
    withdrawalActions.forEach(Runnable::run);
  }

  /** Registers an action to run whenever {@link #withdraw} is called. The action must not block. */
  public void whenWithdrawn(Runnable action) {
    withdrawalActions.add(action);
  }

  /** Whether this member can serve at the moment. */
  public Availability availability() {
    return availability;
  }

  /** Publishes a change of the availability. Only one lane may call this method. */
  public void availability(Availability next) {
    availability = next;
    availabilityActions.forEach(Runnable::run);
  }

  /** Registers an action to run after each change of the availability. It must not block. */
  public void whenAvailabilityChanges(Runnable action) {
    availabilityActions.add(action);
  }

  /** Sends away the watch streams that can resume from {@code recentRevision} or later. */
  public void moveWatches(long recentRevision) {
    watchMovers.forEach(mover -> mover.accept(recentRevision));
  }

  /** Registers the action that carries out {@link #moveWatches}. It must not block. */
  public void whenWatchesMove(LongConsumer mover) {
    watchMovers.add(mover);
  }

  /**
   * Returns the refusal of a new stream, given that of a request. A stream that a member has sent
   * away may await an election for as long as if it had stayed open.
   */
  public @Nullable Reason rejectionOfStream(Caller caller, @Nullable Reason ofRequest) {
    return ofRequest instanceof Reason.NoLeader
            && caller.call().triesOtherMembers()
            && !availability.lacksLeader()
        ? null
        : ofRequest;
  }

  /** The requests that wait on this member. */
  public WaitingRequests waiting() {
    return waiting;
  }

  /** The writes whose result is needed even after a timeout. */
  public UnsettledWrites unsettledWrites() {
    return unsettledWrites;
  }

  /** Adds a listener, which is first called at the next change. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** Called on the apply lane when consensus has reported a new leader or term. */
  public void leadership(Leadership next) {
    if (next.leader() != 0 && next.leader() != leadership.leader()) {
      leaderChanges.increment();
    }
    leadership = next;
    for (Listener listener : listeners) {
      listener.leadership(next);
    }
  }

  /** Called on the apply lane when a new configuration takes effect. */
  public void configuration(Configuration configuration) {
    learner = configuration.isLearner(memberId);
  }
}
