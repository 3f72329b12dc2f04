// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.environment.OnLane;
import java.util.Collection;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Brings all watchers of a stream up to the same revision, so that a progress notification can
 * report that revision.
 *
 * <p>The notification promises that all events up to its revision have been sent. In addition, a
 * client that resumes from that revision must not get an event twice. So during a sweep the stream
 * sends no events above {@link #revision}. etcd gives the same guarantees by locking its store and
 * queueing the notification after the events.
 */
@OnLane("caller")
final class ProgressSweep {
  private final StreamInbox inbox;
  private final long revision;
  private final Iterator<Watcher> left;
  private @Nullable Watcher current;

  /**
   * Starts a sweep at the first watcher. The collection {@code watchers} must not change until the
   * sweep ends.
   */
  ProgressSweep(StreamInbox inbox, Collection<Watcher> watchers, long revision) {
    this.inbox = inbox;
    this.revision = revision;
    this.left = watchers.iterator();
  }

  /** The revision that the progress notification will report. */
  long revision() {
    return revision;
  }

  /**
   * Returns the next watcher that has unsent events up to the sweep's revision; null if there is
   * none.
   */
  @Nullable Watcher next() {
    Watcher watcher = current;
    while (watcher == null || !inbox.isBehind(watcher, revision)) {
      if (!left.hasNext()) {
        return null;
      }
      watcher = left.next();
    }
    current = watcher;
    return watcher;
  }
}
