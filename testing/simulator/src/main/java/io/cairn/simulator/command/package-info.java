// SPDX-License-Identifier: Apache-2.0
/**
 * The simulator as a program: reads schedules and histories, starts processes, prints results.
 *
 * <p>Start reading at {@link io.cairn.simulator.command.CairnSim}. This is the only package of the
 * module that may use files, clocks, processes and standard streams.
 */
@NullMarked
package io.cairn.simulator.command;

import org.jspecify.annotations.NullMarked;
