// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes the store's state, flushes it to the engine, and recovers it at startup.
 *
 * <p>The apply lane publishes immutable states through one field. A dedicated lane commits them to
 * the engine, many entries per batch. Recovery rebuilds the newest state that the engine holds.
 * This package knows nothing of requests. Start at {@link io.cairn.kernel.state.StatePublisher}.
 */
@NullMarked
package io.cairn.kernel.state;

import org.jspecify.annotations.NullMarked;
