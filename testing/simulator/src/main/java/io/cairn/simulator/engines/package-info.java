// SPDX-License-Identifier: Apache-2.0
/**
 * The storage engines of simulated members.
 *
 * <p>Start reading at {@link io.cairn.simulator.engines.Storage}, which defines the kind of engine
 * that a member uses. {@link io.cairn.simulator.engines.Engines} represents the engines on one
 * simulated disk. The model implements the same interfaces as real engines.
 *
 * <p>Real engines use files and threads, so this package may use both. It knows neither consensus
 * nor the store, and decides nothing about the order of events.
 */
@NullMarked
package io.cairn.simulator.engines;

import org.jspecify.annotations.NullMarked;
