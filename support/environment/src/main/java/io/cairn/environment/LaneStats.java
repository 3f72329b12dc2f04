// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

/**
 * The cumulative statistics of a lane.
 *
 * @param name the lane's name
 * @param tasks the number of tasks run
 * @param wakeUps how often the lane was idle when a task arrived. {@code tasks / wakeUps} is the
 *     average batch size
 * @param busyNanos time spent between waking up and becoming idle
 * @param waiting the number of tasks submitted but not yet started
 */
public record LaneStats(String name, long tasks, long wakeUps, long busyNanos, int waiting) {}
