// SPDX-License-Identifier: Apache-2.0
/**
 * Generates a plan from a seed, runs the plan, and reports the outcome.
 *
 * <p>{@link io.cairn.simulator.run.Plan} holds the workload and all faults of a run. It is
 * generated from a seed in advance, or read from a file. {@link io.cairn.simulator.run.Simulation}
 * executes a plan. {@link io.cairn.simulator.run.Minimizer} reduces a failing plan to a smaller one
 * that still fails. This package leaves all access to files and clocks to the {@code command}
 * package.
 */
@NullMarked
package io.cairn.simulator.run;

import org.jspecify.annotations.NullMarked;
