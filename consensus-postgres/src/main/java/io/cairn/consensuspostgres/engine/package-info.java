// SPDX-License-Identifier: Apache-2.0
/**
 * A consensus engine whose log is a {@link io.cairn.consensuspostgres.journal.Journal}.
 *
 * <p>Every member appends to the journal directly, and has at most one exchange in flight. A leader
 * exists only to manage the kernel's leases and to trim the log. Correctness depends neither on
 * clocks nor on the peer network. Members use that network only to tell each other that the log has
 * grown.
 *
 * <p>This package must never use SQL, threads or sockets, so that it runs in the simulator. Start
 * reading at {@code ExchangeLoop}.
 */
@NullMarked
package io.cairn.consensuspostgres.engine;

import org.jspecify.annotations.NullMarked;
