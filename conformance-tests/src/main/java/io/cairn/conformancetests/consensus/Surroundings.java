// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;

/**
 * The simulated environment in which a member's process runs.
 *
 * @param disk the member's files, which survive the process
 * @param scheduler the lanes and timers, which stop when the process exits
 * @param time the virtual clock, which advances while lanes are idle
 * @param rng the random number generator
 * @param events the event log
 * @param exit terminates the process
 * @param network the connections to the other members
 */
public record Surroundings(
    Disk disk,
    Scheduler scheduler,
    TimeSource time,
    Rng rng,
    EventLog events,
    ProcessExit exit,
    PeerNetwork network) {}
