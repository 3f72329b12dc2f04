// SPDX-License-Identifier: Apache-2.0
/**
 * The requests and responses of clients, with their times. This is all that the checkers need to
 * know about a simulated or real run.
 *
 * <p>Start reading at {@link io.cairn.simulator.history.Operation}. Nothing here knows how a
 * cluster works.
 */
@NullMarked
package io.cairn.simulator.history;

import org.jspecify.annotations.NullMarked;
