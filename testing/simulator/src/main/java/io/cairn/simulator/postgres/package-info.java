// SPDX-License-Identifier: Apache-2.0
/**
 * The PostgreSQL engine on a simulated database, for the consensus kit and the simulator.
 *
 * <p>This package must never open a connection. Start reading at {@link
 * io.cairn.simulator.postgres.SimulatedPostgres}.
 */
@NullMarked
package io.cairn.simulator.postgres;

import org.jspecify.annotations.NullMarked;
