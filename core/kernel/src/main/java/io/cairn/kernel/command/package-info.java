// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of the replicated log, and their encoding.
 *
 * <p>This package knows nothing of state, consensus or callers. Start at {@link
 * io.cairn.kernel.command.Command}; only {@link io.cairn.kernel.command.CommandCodec} knows the
 * encoding.
 */
@NullMarked
package io.cairn.kernel.command;

import org.jspecify.annotations.NullMarked;
