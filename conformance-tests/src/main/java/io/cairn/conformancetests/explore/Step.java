// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * One operation of a history; {@link Steps} creates and describes them. A read through a view that
 * is not open uses a new view.
 */
public sealed interface Step {
  /** The operations without parameters. */
  enum Simple implements Step {
    /** Makes a barrier. */
    BARRIER,
    /** Reclaims space. */
    RECLAIM,
    /** Calls {@code stopReclaiming}. */
    STOP_RECLAIMING,
    /** Reads everything in a new view, in every way. */
    READ_ALL,
    /** Closes the previous engine again, and expects the directory to be still in use. */
    OPEN_TWICE
  }

  /** What other threads do during a {@link Race}. */
  enum Rival {
    /** Two threads read new views and one shared view. */
    READERS,
    /** A thread reclaims space. */
    RECLAIMER
  }

  /** Commits a batch. */
  record Commit(List<Edit> edits) implements Step {}

  /** Commits a batch that throws when its last mutation is read, and reopens the engine. */
  record FailCommit(List<Edit> edits) implements Step {}

  /** Closes the engine without a barrier, and opens it with this much memory. */
  record Reopen(int mebibytes) implements Step {}

  /** Opens the view with this number, unless it is open. */
  record OpenView(int view) implements Step {}

  /** Reads everything in a view, and closes it. */
  record CloseView(int view) implements Step {}

  /** Looks up keys. */
  record Get(int view, Table table, List<Bytes> keys) implements Step {}

  /**
   * Reads the first entries of a range. In an open view, the rest is read when the view is closed.
   */
  record Scan(int view, Table table, Bytes from, Bytes to, boolean reverse, int entries)
      implements Step {}

  /** Runs commits, barriers and reclaims while other threads use the engine. */
  record Race(Rival rival, List<Step> steps) implements Step {}

  /** Runs a step on a new thread, and waits for it. */
  record OnOtherThread(Step step) implements Step {}
}
