// SPDX-License-Identifier: Apache-2.0
/**
 * The simulated environment: time, lanes, disks, engines and the network between members, all in
 * one thread and determined by one seed.
 *
 * <p>Start reading at {@link io.cairn.virtualtime.EventQueue}. Everything here implements {@code
 * io.cairn.spi.environment} or {@code io.cairn.spi.storage}, with only the guarantees that their
 * contracts require. This package depends on neither Raft nor the store. Another consensus engine
 * or another kernel can therefore run in this environment.
 */
@NullMarked
package io.cairn.simulator.environment;

import org.jspecify.annotations.NullMarked;
