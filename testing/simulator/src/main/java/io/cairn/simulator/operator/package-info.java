// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated operator, who meets disasters, follows the members' advice, and makes errors.
 *
 * <p>Such a run has several clusters and histories, so it is judged by the guarantees of recovery,
 * V1 to V6 in docs/internals/simulator.md, and not by one log. Start reading at {@link
 * io.cairn.simulator.operator.Operator}.
 */
@NullMarked
package io.cairn.simulator.operator;

import org.jspecify.annotations.NullMarked;
