// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

/**
 * The work of a lane so far.
 *
 * @param name the lane
 * @param tasks tasks run
 * @param wakeUps how often the lane was idle when a task arrived; tasks per wake-up is its batch
 *     size
 * @param busyNanos time spent between waking up and becoming idle
 * @param waiting tasks submitted and not started
 */
public record LaneStats(String name, long tasks, long wakeUps, long busyNanos, int waiting) {}
