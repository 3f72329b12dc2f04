// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Extends the {@link RevisionCodes} of one index as records arrive. It finds skipped distances in
 * the records themselves, so it does not matter which release or tool has made them.
 *
 * <p><b>Threads.</b> Only one thread at a time may pass a revision that is newer than all before.
 */
@ThreadSafe
final class RevisionCoder {
  /** A shorter distance fits into three bytes, and compactions often leave one between records. */
  static final long SKIPPED_MIN = 1 << 22;

  /** From this many spans on, distances are kept, so that a lookup stays short. */
  private static final int SPANS_MAX = 1024;

  // The writer, or the partitions of a load, replace the codes, and any thread reads them. A code
  // never changes its meaning once a page holds it, so later codes are valid for earlier states.
  private final AtomicReference<RevisionCodes> codes =
      new AtomicReference<>(RevisionCodes.IDENTITY);

  private long newest;

  RevisionCodes codes() {
    return codes.get();
  }

  /**
   * Continues with the codes of an image.
   *
   * @param revision the newest revision in the image
   */
  void restore(RevisionCodes stored, long revision) {
    RevisionCodes.Span span = stored.lastOrdered();
    codes.set(stored);
    newest =
        stored.isOpen() ? Math.max(revision, span.revision()) : span.revision() + span.length() - 2;
  }

  /** Gives {@code revision} a code if it is newer than all before. */
  void reach(long revision) {
    if (revision <= newest) {
      return;
    }
    RevisionCodes known = codes();
    if (revision - newest >= SKIPPED_MIN && known.spans().size() < SPANS_MAX) {
      codes.set(known.withOrdered(newest, revision));
    } else if (!known.isOpen()) {
      codes.set(known.withOrdered(newest, newest + 1));
    }
    newest = revision;
  }

  /** The code of a record's main revision. */
  long codeOfMain(long revision) {
    reach(revision);
    RevisionCodes known = codes();
    long code = known.code(revision);
    InvariantViolation.check(known.revision(code) == revision, "no record has a skipped revision");
    return code;
  }

  /** The code of a create revision, which is not newer than a main revision that has a code. */
  long codeOfCreate(long revision) {
    while (true) {
      RevisionCodes known = codes();
      long code = known.findCode(revision);
      if (code != RevisionCodes.NONE) {
        return code;
      }
      var _ = codes.compareAndSet(known, known.withUnordered(newest, revision));
    }
  }
}
