// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.backup.Pages.Bucket;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a whole database in bounded steps. The first pass over all buckets computes the page
 * numbers. The second pass writes the pages. One pass cannot do, because the file begins with its
 * own length, and only the engine's view knows exactly which records it holds.
 */
@OnLane("owner")
final class DatabaseWriter implements AutoCloseable {
  private final List<BucketSource> sources;
  private final PageOutput out;

  private boolean measured;
  private List<Bucket> buckets = new ArrayList<>();
  private List<Bucket> measuredBuckets = List.of();
  private long nextPage = Pages.FIRST_BUCKET_PAGE;
  private long end;
  private @Nullable BucketTree tree;
  private @Nullable Cursor entries;

  /**
   * Creates a writer that writes {@code sources} to {@code out}. The sources must be sorted by
   * name.
   */
  DatabaseWriter(List<BucketSource> sources, PageOutput out) {
    this.sources = sources;
    this.out = out;
  }

  /** Whether the size is known and writing has begun. */
  boolean isMeasured() {
    return measured;
  }

  /**
   * Returns the length of the file. Call this method only after {@link #isMeasured} returns true.
   */
  long fileBytes() {
    InvariantViolation.check(measured, "a backup is measured before its size is requested");
    return end * Pages.PAGE_BYTES;
  }

  /** Whether everything has been written. */
  boolean isFinished() {
    return measured && buckets.size() == sources.size();
  }

  /** Processes the next entries, and stops once their total size reaches {@code bytes}. */
  void step(long bytes) {
    for (long rest = bytes; rest > 0 && !isFinished(); ) {
      BucketTree into = tree;
      Cursor from = entries;
      if (into == null || from == null) {
        tree = new BucketTree(measured ? out : PageOutput.NONE, nextPage);
        entries = sources.get(buckets.size()).entries().get();
      } else if (from.next()) {
        // Call key() and value() only once each. Every call copies the entry, and most calls also
        // verify it.
        Bytes key = from.key();
        Bytes value = from.value();
        into.add(key, value);
        rest -= Pages.leafBytes(key, value);
      } else {
        endBucket(into, from);
      }
    }
  }

  private void endBucket(BucketTree ended, Cursor from) {
    buckets.add(new Bucket(sources.get(buckets.size()).name(), ended.finish()));
    nextPage = ended.nextPage();
    from.close();
    tree = null;
    entries = null;
    if (buckets.size() < sources.size()) {
      return;
    }
    if (measured) {
      InvariantViolation.check(
          nextPage == end && buckets.equals(measuredBuckets),
          "a backup is written with the layout that was measured");
    } else {
      measured = true;
      end = nextPage;
      measuredBuckets = buckets;
      Pages.writeFront(out, measuredBuckets, end);
      buckets = new ArrayList<>();
      nextPage = Pages.FIRST_BUCKET_PAGE;
    }
  }

  @Override
  public void close() {
    Cursor open = entries;
    entries = null;
    tree = null;
    if (open != null) {
      open.close();
    }
  }
}
