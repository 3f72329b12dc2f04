// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of {@code io.cairn.spi.environment} with the machine's clocks, threads and
 * files, and the log for operators.
 *
 * <p>This package knows nothing of stores, Raft logs or requests. Start reading at {@link
 * io.cairn.environment.ThreadLanes}.
 */
@NullMarked
package io.cairn.environment;

import org.jspecify.annotations.NullMarked;
