// SPDX-License-Identifier: Apache-2.0
/**
 * Accounts for the memory that a member holds on behalf of clients.
 *
 * <p>A member has one {@link io.cairn.spi.memory.ClientMemory}. A transport opens a {@link
 * io.cairn.spi.memory.MemoryAccount} for each connection. Every component that keeps something for
 * that connection (a buffer, a stream, a request, a watcher) records that object's size in a {@link
 * io.cairn.spi.memory.MemoryCharge}. This package only counts: it allocates nothing and knows no
 * protocol.
 */
@NullMarked
package io.cairn.spi.memory;

import org.jspecify.annotations.NullMarked;
