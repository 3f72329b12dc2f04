// SPDX-License-Identifier: Apache-2.0
/**
 * Provides the base class for testing consensus and storage implementations in the simulator, and
 * writes debugging files after a failure.
 *
 * <p>Start reading at {@link io.cairn.simulator.suite.SimulationConformance}. The simulation itself
 * is implemented in the package {@code run}.
 */
@NullMarked
package io.cairn.simulator.suite;

import org.jspecify.annotations.NullMarked;
