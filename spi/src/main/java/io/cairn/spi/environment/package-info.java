// SPDX-License-Identifier: Apache-2.0
/**
 * Access to everything outside the process's own memory: time, randomness, threads, files and logs.
 * Access to other members is in {@code io.cairn.spi.network}.
 *
 * <p>The kernel and the consensus module access clocks, threads, files and random sources only
 * through this package. Whole clusters can therefore run in one deterministic thread under a
 * simulated environment.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>X1 {@link TimeSource#nanos} never goes back, and all decisions use it; wall time is for
 *       display.
 *   <li>X2 A {@link Lane} runs its tasks one at a time, in the order in which they were submitted,
 *       each seeing the effects of those before it.
 *   <li>X3 A task that throws ends the process: the environment reports it to its failure handler
 *       and runs nothing more on that lane.
 *   <li>X4 A delayed task runs on the lane it was scheduled for, not before its time; a cancelled
 *       one that has not begun does not run.
 *   <li>X5 After {@link DiskFile#sync} returns, everything written to the file before the call
 *       survives a power cut; after {@link Disk#syncDirectory} returns, the creation, renaming and
 *       removal of files in that directory survive too. A failed sync is final: the data may be
 *       lost even if a later sync succeeds.
 *   <li>X6 {@link Disk#list} is sorted.
 * </ul>
 *
 * <p>Start reading at {@link Scheduler}.
 */
@NullMarked
package io.cairn.spi.environment;

import org.jspecify.annotations.NullMarked;
