// SPDX-License-Identifier: Apache-2.0
/**
 * The history of a simulated or real run: the clients' requests and responses, with timestamps. The
 * checkers need no other information about the run.
 *
 * <p>Start reading at {@link io.cairn.simulator.history.Operation}. Nothing here knows how a
 * cluster works.
 */
@NullMarked
package io.cairn.simulator.history;

import org.jspecify.annotations.NullMarked;
