// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.range;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/** Fetches the records of a range in chunks. A source can also abort the read. */
public interface RecordSource {
  /** The memory overhead of a record, in bytes. */
  int RECORD_BYTES = 32;

  /**
   * Fetches the records identified by the first {@code count} elements of {@code mains} and {@code
   * subs}.
   *
   * @return false if fetching the records would block; the read then stops without a result
   * @throws io.cairn.spi.store.StoreException if the read is refused, for example because its
   *     revision has been compacted meanwhile or its caller is gone
   */
  boolean fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into);

  /**
   * Called before a chunk of records is fetched, and periodically as the read collects keys and
   * rows. {@code bytes} is the additional memory that they use.
   *
   * @return false if the source refuses the memory; the read then stops without a result
   * @throws io.cairn.spi.store.StoreException if the read is refused, because it takes too much
   *     memory or its caller is gone
   */
  boolean gathered(long bytes);
}
