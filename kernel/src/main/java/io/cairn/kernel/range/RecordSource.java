// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.range;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/** The source of a range's records, which it fetches in chunks. It can also stop the read. */
public interface RecordSource {
  /**
   * Fetches all records of the first {@code count} revisions.
   *
   * @return false if they are not available without blocking, which ends the read without a result
   * @throws io.cairn.spi.store.StoreException if the read is refused, for example because its
   *     revision has been compacted meanwhile or its caller is gone
   */
  boolean fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into);

  /**
   * Works like {@link #fetch}, but may stop once the records have {@code bytesMin} bytes.
   *
   * @return how many of the first records were found; 0 if they are not available without blocking
   */
  default int fetchSome(
      long bytesMin, long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    return fetch(mains, subs, count, into) ? count : 0;
  }

  /**
   * Called periodically with the additional memory that the read takes for keys and rows.
   *
   * @return false if that is too much, which ends the read without a result
   * @throws io.cairn.spi.store.StoreException if the read is refused, because it takes too much or
   *     its caller is gone
   */
  boolean gathered(long bytes);
}
