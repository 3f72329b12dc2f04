// SPDX-License-Identifier: Apache-2.0
/**
 * Virtual time for tests that run whole members in one thread: a clock, lanes, disks and a network.
 *
 * <p>Start reading at {@link io.cairn.virtualtime.EventQueue}, which orders everything that
 * happens; the simulator puts its own members on it. {@link io.cairn.virtualtime.VirtualTime} is
 * enough for other tests. This package knows {@code io.cairn.spi} only, and follows its contracts.
 */
@NullMarked
package io.cairn.virtualtime;

import org.jspecify.annotations.NullMarked;
