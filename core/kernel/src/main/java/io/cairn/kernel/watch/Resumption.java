// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.state.State;

/**
 * Whether a watcher would go on unharmed if its stream were ended.
 *
 * <p>etcd's Go client resumes after the last event that it has received. Without one, it resumes
 * <i>at</i> the revision at which the watcher was created. Version 3.5.4 does the same with the
 * revision of a progress notification. Such a revision may be compacted, or may repeat an event.
 */
final class Resumption {
  /** A larger revision is not searched, and counts as one with an event. */
  static final int RECORDS_MAX = 256;

  private Resumption() {}

  /**
   * Whether the other members may have compacted what the watcher needs. They may have compacted
   * more than this member knows, so only the history from {@code recentRevision} counts as safe.
   */
  static boolean isTooOld(Watcher watcher, State state, long recentRevision) {
    return watcher.resumeFrom < Math.max(recentRevision, state.compactRevision());
  }

  /** Whether the watcher could get an event twice, or one from before its creation. */
  static boolean mayRepeat(Watcher watcher, State state) {
    long revision = watcher.resumeFrom;
    if (revision >= watcher.unseenFrom || revision == 1) { // The first revision has no events.
      return false;
    }
    RecentCursor records = state.recent().from(revision);
    if (records == null) {
      return true;
    }
    for (int count = 0; records.next() && records.main() == revision; count++) {
      if (count == RECORDS_MAX || watcher.range.contains(records.key())) {
        return true;
      }
    }
    return false;
  }
}
