// SPDX-License-Identifier: Apache-2.0
/**
 * Virtual time for tests that run whole members in one thread: a clock, lanes, disks and a network.
 *
 * <p>Start reading at {@link io.cairn.virtualtime.EventQueue}, which orders everything that
 * happens; the simulator runs its own members on that queue. {@link
 * io.cairn.virtualtime.VirtualTime} is enough for other tests. This package follows the contracts
 * of {@code io.cairn.spi}, which is its only dependency.
 */
@NullMarked
package io.cairn.virtualtime;

import org.jspecify.annotations.NullMarked;
