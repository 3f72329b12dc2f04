// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

/**
 * Statistics of watches.
 *
 * @param streams the open streams
 * @param watchers the watchers on all of them that have not been cancelled
 * @param heldBytes events that were read from the engine for streams that have not taken them yet
 * @param slowWatchers the watchers that are catching up on history
 * @param pendingRevisions the revisions with events that live watchers have not been sent. A
 *     watcher of the whole key space counts as one revision, because no revisions are queued for it
 */
public record WatchStats(
    int streams, int watchers, long heldBytes, int slowWatchers, long pendingRevisions) {}
