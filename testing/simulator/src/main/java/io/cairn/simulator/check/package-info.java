// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether the responses that clients got are possible for a correct store.
 *
 * <p>{@link io.cairn.simulator.check.OrderedCheck} replays the log through {@link
 * io.cairn.simulator.check.StoreModel} and requires exactly equal responses; start reading there.
 * {@link io.cairn.simulator.check.SearchCheck} does not use the log and searches for any order that
 * explains the responses. {@link io.cairn.simulator.check.WatchCheck} and {@link
 * io.cairn.simulator.check.LeaseCheck} check watches and leases. All checkers are pure functions of
 * histories, and do not know how histories are made.
 */
@NullMarked
package io.cairn.simulator.check;

import org.jspecify.annotations.NullMarked;
