// SPDX-License-Identifier: Apache-2.0
/**
 * Generates a plan from a seed, runs the plan, and reports the outcome.
 *
 * <p>{@link io.cairn.simulator.run.Plan} has all faults and the workload of a run, generated from a
 * seed in advance or read from a file; {@link io.cairn.simulator.run.Simulation} executes a plan;
 * {@link io.cairn.simulator.run.Minimizer} shrinks a plan as long as it still fails. Nothing here
 * reads files or clocks; {@code command} does that.
 */
@NullMarked
package io.cairn.simulator.run;

import org.jspecify.annotations.NullMarked;
