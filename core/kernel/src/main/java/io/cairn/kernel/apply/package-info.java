// SPDX-License-Identifier: Apache-2.0
/**
 * Applies log entries. This is the only code that changes the key space.
 *
 * <p>The result of applying depends only on the entry and on the state after earlier entries: not
 * on the clock, sizes, configuration, or anything else that could differ between members. Start at
 * {@link io.cairn.kernel.apply.ReplicatedState}; {@code CommandExecution} executes the commands.
 */
@NullMarked
package io.cairn.kernel.apply;

import org.jspecify.annotations.NullMarked;
