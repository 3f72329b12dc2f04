// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;

/**
 * The components that all of a member's services share.
 *
 * @param background the lane for work that no client waits for, and for reading the engine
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
    TimeSource time,
    EventLog log) {}
