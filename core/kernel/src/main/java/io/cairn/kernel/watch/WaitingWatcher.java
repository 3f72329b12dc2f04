// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;

/**
 * The watcher of a stream that has the oldest unsent events.
 *
 * @param revision the first revision that may have such events
 */
public record WaitingWatcher(Caller caller, Bytes key, long revision) {}
