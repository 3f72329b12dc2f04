// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;

/** Keeps the compact revisions of both clusters equal, because hashes depend on them. */
@ThreadSafe
final class Compactions {
  /** No key has this revision, so a compaction up to it is the same as none. */
  static final long FIRST = 1;

  private final Side source;
  private final Side target;
  private final EventLog log;

  // Any task may write these. Each value that was ever true is a valid start for the search.
  private volatile long sourceKnown = FIRST;
  private volatile long targetKnown = FIRST;

  Compactions(Side source, Side target, EventLog log) {
    this.source = source;
    this.target = target;
    this.log = log;
  }

  long ofSource() throws InterruptedException {
    long found = compactRevision(source, sourceKnown);
    sourceKnown = found;
    return found;
  }

  long ofTarget() throws InterruptedException {
    long found = compactRevision(target, targetKnown);
    targetKnown = found;
    return found;
  }

  /** Compacts the target as far as the source, if it can. Returns whether both are then equal. */
  boolean copy() throws ToolException, InterruptedException {
    long actual = ofTarget();
    long wanted = ofSource();
    if (actual > wanted && !Mark.COMPACTED.isSet(target, actual)) {
      throw Divergence.of(
          "the target is compacted further than the source, to revision %d; it must run without --auto-compaction-retention"
              .formatted(actual));
    }
    if (actual < wanted && wanted <= target.revision()) {
      target.compact(wanted);
      return true;
    }
    return actual == wanted;
  }

  /** Makes {@code revision} unreadable on the target, which must be past it. */
  void discard(long revision) throws InterruptedException {
    if (ofTarget() <= revision) {
      log.info(
          "compacting the target by one revision, which voids writes that got no response",
          field("to", revision + 1));
      Mark.COMPACTED.set(target, revision + 1, Mark.LASTING_SECONDS);
      target.compact(revision + 1);
    }
  }

  /** Also repeats each {@link #discard} on the source. Only a switch may do that. */
  void level() throws ToolException, InterruptedException {
    long wanted = ofTarget();
    if (!copy() && wanted > ofSource()) {
      log.info(
          "compacting the source as far as the target, so that hashes can be compared",
          field("from", sourceKnown),
          field("to", wanted));
      source.compact(wanted);
    }
  }

  /**
   * Bisects with reads of one key. A watch from revision 1 also reveals the compact revision, but
   * makes an uncompacted etcd load its whole history.
   */
  private static long compactRevision(Side side, long known) throws InterruptedException {
    if (!side.isCompacted(known)) {
      return known;
    }
    long compacted = known;
    long readable = side.revision();
    while (readable - compacted > 1) {
      long middle = (compacted + readable) >>> 1;
      if (side.isCompacted(middle)) {
        compacted = middle;
      } else {
        readable = middle;
      }
    }
    return readable;
  }
}
