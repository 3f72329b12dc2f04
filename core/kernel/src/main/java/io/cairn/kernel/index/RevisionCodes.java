// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable map between revisions and the <em>codes</em> that pages hold in their place. Codes
 * leave out the distances that raises have skipped, so a raise widens no column. Without such a
 * distance, each revision is its own code.
 *
 * <p>The main revisions of all records lie in <em>ordered</em> spans, so their codes compare as
 * they do. The last of these spans grows with the store. Each of the others ends with a code that
 * no record has, which stands for all the revisions that were skipped after it.
 *
 * <p>A key's create revision may lie in no ordered span, if its record was compacted before the
 * index was loaded. It then gets an unordered span. Its code may exceed that of the main revision.
 */
@ThreadSafe
final class RevisionCodes {
  /** Consecutive revisions with consecutive codes, from the given ones on. */
  record Span(long revision, long code, long length, boolean isOrdered) {
    /** An ordered span that has all remaining codes. */
    static Span open(long revision, long code) {
      return new Span(revision, code, Long.MAX_VALUE - code, true);
    }

    long endCode() {
      return Math.addExact(code, length);
    }
  }

  static final RevisionCodes IDENTITY = new RevisionCodes(List.of(Span.open(0, 0)));

  /** The result of {@link #findCode} for a revision without a code. */
  static final long NONE = -1;

  private static final long UNORDERED_LENGTH_MIN = 1024;

  /** An unordered span adds this part to the codes, so there are only some hundred such spans. */
  private static final int UNORDERED_DIVISOR = 16;

  // Both arrays ascend by code.
  private final Span[] spans;
  private final Span[] ordered;
  private final Span last;

  RevisionCodes(List<Span> spans) {
    this.spans = spans.toArray(Span[]::new);
    this.ordered = spans.stream().filter(Span::isOrdered).toArray(Span[]::new);
    this.last = spans.getLast();
  }

  List<Span> spans() {
    return List.of(spans);
  }

  boolean isIdentity() {
    return spans.length == 1;
  }

  /** Whether the next revisions have codes already. */
  boolean isOpen() {
    return last.isOrdered;
  }

  Span lastOrdered() {
    return ordered[ordered.length - 1];
  }

  /** A record is visible at {@code revision} if its code is at most the result. */
  long code(long revision) {
    int i = ordered.length - 1;
    while (i > 0 && revision < ordered[i].revision) {
      i--;
    }
    Span span = ordered[i];
    return span.code + Math.min(revision - span.revision, span.length - 1);
  }

  /** Any code that stands for exactly this revision, or {@link #NONE}. */
  long findCode(long revision) {
    long code = code(revision);
    if (revision(code) == revision) {
      return code;
    }
    for (int i = spans.length - 1; i >= 0; i--) {
      long offset = revision - spans[i].revision;
      if (offset >= 0 && offset < spans[i].length) {
        return spans[i].code + offset;
      }
    }
    return NONE;
  }

  long revision(long code) {
    Span span = code >= last.code ? last : spanOf(code);
    return span.revision + (code - span.code);
  }

  /** Replaces the codes of a record with revisions. */
  KeyRecord decode(KeyRecord coded) {
    return isIdentity()
        ? coded
        : new KeyRecord(
            revision(coded.createRevision()),
            revision(coded.modRevision()),
            coded.sub(),
            coded.version());
  }

  private Span spanOf(long code) {
    int low = 0;
    for (int high = spans.length - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (spans[middle].code <= code) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return spans[low];
  }

  /** Ends the ordered revisions after {@code newest}, and continues them at {@code revision}. */
  RevisionCodes withOrdered(long newest, long revision) {
    List<Span> next = closed(newest);
    next.add(Span.open(revision, next.getLast().endCode()));
    return new RevisionCodes(next);
  }

  /** Ends the ordered revisions after {@code newest}, and adds a span around {@code revision}. */
  RevisionCodes withUnordered(long newest, long revision) {
    List<Span> next = closed(newest);
    long code = next.getLast().endCode();
    long length = Math.max(UNORDERED_LENGTH_MIN, code / UNORDERED_DIVISOR);
    next.add(new Span(revision - revision % length, code, length, false));
    return new RevisionCodes(next);
  }

  private List<Span> closed(long newest) {
    List<Span> next = new ArrayList<>(spans());
    if (isOpen()) {
      next.removeLast();
      next.add(new Span(last.revision, last.code, newest - last.revision + 2, true));
    }
    return next;
  }
}
