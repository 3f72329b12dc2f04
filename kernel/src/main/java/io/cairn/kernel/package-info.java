// SPDX-License-Identifier: Apache-2.0
/**
 * The core of every distribution: the replicated state machine and the services on top of it.
 *
 * <p>The kernel is assembled from a storage engine, a consensus engine and an environment, and
 * knows only their interfaces. Start at {@link io.cairn.kernel.Kernel}. The path of a write: {@code
 * kv} checks and proposes, {@code apply} changes {@code index} and {@code records} and publishes,
 * {@code state} flushes the published state to the engine.
 */
@NullMarked
package io.cairn.kernel;

import org.jspecify.annotations.NullMarked;
