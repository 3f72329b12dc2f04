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
import org.jspecify.annotations.Nullable;

/**
 * The status of this member in its cluster: the leader, whether this member is a learner, and the
 * fields of response headers.
 */
@ThreadSafe
public final class MemberStatus {
  /** Called for each change, on the apply lane; must be short. */
  @FunctionalInterface
  public interface Listener {
    /** Called when the leader has changed, or there is none. */
    void leadership(Leadership leadership);
  }

  private final long clusterId;
  private final long memberId;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> withdrawalActions = new CopyOnWriteArrayList<>();
  // Written by the apply lane, read by any thread; the values are independent.
  private volatile Leadership leadership = Leadership.NONE;
  private volatile boolean learner;
  private volatile boolean learnerServesReads;
  private volatile boolean isWithdrawn;
  private final LongAdder leaderChanges = new LongAdder();

  /** A member that knows no leader yet. */
  public MemberStatus(KernelOptions options) {
    this.clusterId = options.clusterId();
    this.memberId = options.memberId();
  }

  /** The leader that this member knows. */
  public Leadership leadership() {
    return leadership;
  }

  /** Whether this member is a learner. */
  public boolean isLearner() {
    return learner;
  }

  /** How often the leader that this member knows has changed. */
  public long leaderChanges() {
    return leaderChanges.sum();
  }

  /** This member's id. */
  public long memberId() {
    return memberId;
  }

  /** The header of a response that is sent now. */
  public ResponseHeader header(long revision) {
    return new ResponseHeader(clusterId, memberId, revision, leadership.term());
  }

  /**
   * The check that precedes every request except for the few that learners serve.
   *
   * @return why the request is refused, or null
   */
  public @Nullable Reason rejectionFor(Caller caller) {
    return learner ? new Reason.NotSupportedForLearner() : rejectionWithoutLeader(caller);
  }

  /** The check that precedes linearizable reads, watches and logins. */
  public @Nullable Reason rejectionOfRead(Caller caller) {
    return learnerServesReads ? rejectionWithoutLeader(caller) : rejectionFor(caller);
  }

  /** Lets this member serve linearizable reads, watches and logins while it is a learner. */
  public void serveReadsAsLearner() {
    learnerServesReads = true;
  }

  /**
   * Refuses a caller that requires a leader while there is none. Requests that a learner serves get
   * only this check.
   */
  public @Nullable Reason rejectionWithoutLeader(Caller caller) {
    if (isWithdrawn) {
      return new Reason.Stopped();
    }
    return caller.requireLeader() && leadership.leader() == 0 ? new Reason.NoLeader() : null;
  }

  /** Refuses all further requests, because this member's data is wrong; any thread. */
  public void withdraw() {
    isWithdrawn = true;
    withdrawalActions.forEach(Runnable::run);
  }

  /** Makes each call of {@link #withdraw} run {@code action}, which must not block. */
  public void whenWithdrawn(Runnable action) {
    withdrawalActions.add(action);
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
