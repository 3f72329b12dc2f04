// SPDX-License-Identifier: Apache-2.0
/**
 * The core of every distribution: the replicated state machine and the services on top of it.
 *
 * <p>The kernel is assembled from a storage engine, a consensus engine and an environment, and
 * knows only their interfaces. Start at {@link io.cairn.kernel.Kernel}. A write passes through
 * three packages. First, {@code kv} validates and proposes the write. Then {@code apply} updates
 * {@code index} and {@code records}, and publishes a new state. Finally, {@code state} flushes the
 * published state to the engine.
 */
@NullMarked
package io.cairn.kernel;

import org.jspecify.annotations.NullMarked;
