// SPDX-License-Identifier: Apache-2.0
/**
 * The code that all services share: proposing commands, read barriers, and the checks that precede
 * both.
 *
 * <p>This package knows commands and published state, but no particular request. Start at {@link
 * io.cairn.kernel.request.Proposer} for writes, {@link io.cairn.kernel.request.ReadBarrier} for
 * reads.
 */
@NullMarked
package io.cairn.kernel.request;

import org.jspecify.annotations.NullMarked;
