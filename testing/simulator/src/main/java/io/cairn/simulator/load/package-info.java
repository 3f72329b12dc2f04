// SPDX-License-Identifier: Apache-2.0
/**
 * Simulates clients and records their requests and responses.
 *
 * <p>A {@link io.cairn.simulator.load.LoadClient} makes one call at a time and never retries; a
 * {@link io.cairn.simulator.load.WatchingClient} follows changes and resumes where it was
 * disconnected. {@link io.cairn.simulator.load.Recorder} keeps the history. Clients access a member
 * only through the store's services.
 */
@NullMarked
package io.cairn.simulator.load;

import org.jspecify.annotations.NullMarked;
