// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The components that all of a member's services share.
 *
 * @param background the lane for work that no client waits for, and for reading the engine
 * @param tasks runs on that lane until the kernel stops
 */
public record ServiceContext(
    KernelOptions options,
    MemberStatus memberStatus,
    StatePublisher statePublisher,
    Consensus consensus,
    Proposer proposer,
    ReadBarrier barrier,
    Callers callers,
    Scheduler scheduler,
    Lane background,
    TaskGroup tasks,
    TimeSource time,
    EventLog log) {
  /** Runs {@code action} if this member accepts the request and the caller may administer it. */
  public <R> CompletableFuture<R> administer(Caller caller, Supplier<CompletableFuture<R>> action) {
    Reason refusal = memberStatus.rejectionFor(caller);
    return refusal != null
        ? StoreFutures.refused(refusal)
        : callers.administer(caller, identity -> action.get());
  }
}
