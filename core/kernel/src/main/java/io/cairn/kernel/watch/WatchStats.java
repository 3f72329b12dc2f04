// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

/**
 * Statistics of watches.
 *
 * @param streams the open streams
 * @param watchers the watchers on all streams, excluding cancelled watchers
 * @param heldBytes the size of the events that were read from the engine but not yet consumed by
 *     their streams
 * @param slowWatchers the watchers that are catching up on history
 * @param pendingRevisions the number of revisions whose events have yet to be sent to live
 *     watchers. A watcher of the whole key space has no queue, so it adds at most 1
 */
public record WatchStats(
    int streams, int watchers, long heldBytes, int slowWatchers, long pendingRevisions) {}
