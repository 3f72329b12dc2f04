// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;
import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.cli.command.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.MaintenanceService.KvHash;
import io.cairn.spi.store.StoreService;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Compacts the target as the source is compacted, and compares their hashes, which depend on the
 * compact revision.
 */
final class Histories {
  /** No key has this revision, so a compaction up to it is the same as none. */
  private static final long FIRST = 1;

  private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

  private final Side source;
  private final Side target;
  private final EventLog log;
  private long sourceCompacted = FIRST;
  private long targetCompacted = FIRST;
  private long comparedRevision;
  private long comparedNanos;
  private boolean differed;

  Histories(Side source, Side target, EventLog log) {
    this.source = source;
    this.target = target;
    this.log = log;
  }

  /** The last revision at which the hashes were equal, or 0. */
  long comparedRevision() {
    return comparedRevision;
  }

  boolean isDue(Duration interval) {
    return comparedRevision == 0 || System.nanoTime() - comparedNanos >= interval.toNanos();
  }

  /** Returns false if the target has not yet reached the source's compact revision. */
  boolean copyCompaction() throws ToolException, InterruptedException {
    targetCompacted = compactRevision(target, targetCompacted);
    sourceCompacted = compactRevision(source, sourceCompacted);
    if (targetCompacted > sourceCompacted) {
      throw Divergence.of(
          "the target is compacted further than the source, to revision %d; it must run without --auto-compaction-retention"
              .formatted(targetCompacted));
    }
    if (targetCompacted < sourceCompacted && sourceCompacted <= target.revision()) {
      var _ =
          target.await(
              target.store().kv().compact(LOCAL, new CompactRequest(sourceCompacted, false)));
      targetCompacted = sourceCompacted;
    }
    return targetCompacted == sourceCompacted;
  }

  /**
   * Compares the hashes at the target's revision, unless the source has moved on and compacted that
   * revision.
   */
  void compareIfPossible() throws ToolException, InterruptedException {
    if (!copyCompaction()) {
      return;
    }
    long revision = target.revision();
    long newest = source.revision();
    if (revision > newest) {
      throw Divergence.foreignWrite(revision);
    }
    // etcd hashes its compact revision only when it is asked for the current one.
    long requested = revision == sourceCompacted ? 0 : revision;
    if (requested == 0 && newest > revision) {
      return;
    }
    StoreService original = source.scans();
    long beganNanos = System.nanoTime();
    CompletionStage<KvHash> hashing = target.scans().maintenance().hashKv(LOCAL, requested);
    KvHash expected = source.await(original.maintenance().hashKv(LOCAL, requested));
    KvHash actual = target.await(hashing);
    if (Math.max(FIRST, expected.compactRevision()) != Math.max(FIRST, actual.compactRevision())
        || (requested == 0 && expected.header().revision() != actual.header().revision())) {
      throw new StepFailure("a compaction has disturbed the comparison of hashes");
    }
    if (expected.hash() != actual.hash()) {
      if (differed) {
        throw Divergence.unequal("hashes", revision);
      }
      // The hash of a store without keys covers the records that a compaction has yet to remove.
      differed = true;
      Thread.sleep(RECHECK_DELAY);
      throw new StepFailure("the hashes differ at revision " + revision);
    }
    differed = false;
    comparedRevision = revision;
    comparedNanos = System.nanoTime();
    log.info(
        "hashes are equal",
        field("revision", revision),
        field("hash", Integer.toUnsignedLong(actual.hash())),
        field("took-ms", TimeUnit.NANOSECONDS.toMillis(comparedNanos - beganNanos)));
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
