// SPDX-License-Identifier: Apache-2.0
/**
 * A storage backend on the heap: for embedding a store, for tests, and as the model that other
 * backends are compared with.
 *
 * <p>A table is a persistent B+tree: a commit copies the nodes that it changes and publishes all
 * new roots at once, so a view is one reference. The only cost of a view is that it keeps replaced
 * nodes in memory. The backend uses no files, clocks or threads, and never interprets keys or
 * values.
 *
 * <p>Start reading at {@link io.cairn.backendmemory.MemoryEngine}, then {@link
 * io.cairn.backendmemory.TreeEditor}.
 */
@NullMarked
package io.cairn.backendmemory;

import org.jspecify.annotations.NullMarked;
