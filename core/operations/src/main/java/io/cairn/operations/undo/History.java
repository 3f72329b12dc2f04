// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.kernel.inspection.RevisionTimes;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;

/** A source of former keys: the cluster, a backup or the archive. */
@OnLane("caller")
public interface History {
  /** Copies the selected keys at a revision, or at the newest for 0, and returns that revision. */
  long copyState(long revision, SavedKeys target) throws ToolException;

  /**
   * Passes on the records since {@code from}, or since the history begins if that is later, and
   * returns the newest revision. The records may include keys that are not selected.
   *
   * @param through a revision that selects the part of a history that has gaps
   */
  long replay(long from, long through, HistoryVisitor visitor) throws ToolException;

  /** Like {@link #replay}, but may leave out the state at the beginning. */
  default long replayChanges(long from, long through, HistoryVisitor visitor) throws ToolException {
    return replay(from, through, visitor);
  }

  /** Returns advice for a user who asks for revisions after the end of this history. */
  default String adviceBeyondEnd() {
    return "";
  }

  /** Returns the times that are known before a replay. */
  default HistoryTimes times() throws ToolException {
    return new HistoryTimes(RevisionTimes.NONE);
  }
}
