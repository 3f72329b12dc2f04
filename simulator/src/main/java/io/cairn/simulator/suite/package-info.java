// SPDX-License-Identifier: Apache-2.0
/**
 * The base class for simulation tests of given parts, and the files for debugging a failure.
 *
 * <p>Start reading at {@link io.cairn.simulator.suite.SimulationConformance}. This package never
 * looks inside a run; {@code run} does that.
 */
@NullMarked
package io.cairn.simulator.suite;

import org.jspecify.annotations.NullMarked;
