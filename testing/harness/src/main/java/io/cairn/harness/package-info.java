// SPDX-License-Identifier: Apache-2.0
/**
 * Starts members as processes, relays their connections and traps their syncs, for Cairn's own
 * tests, kits and benchmarks.
 *
 * <p>No server uses this package, and it is not part of the published API. Start reading at {@link
 * io.cairn.harness.ChildProcess}.
 */
@NullMarked
package io.cairn.harness;

import org.jspecify.annotations.NullMarked;
