// SPDX-License-Identifier: Apache-2.0
/**
 * Virtual time for tests that run whole members in one thread: a clock, lanes, disks and a network.
 *
 * <p>Start reading at {@link io.cairn.virtualtime.EventQueue}, which orders all events. The
 * simulator uses that queue directly. Other tests need only {@link
 * io.cairn.virtualtime.VirtualTime}. This package follows the contracts of {@code io.cairn.spi},
 * which is its only dependency.
 */
@NullMarked
package io.cairn.virtualtime;

import org.jspecify.annotations.NullMarked;
