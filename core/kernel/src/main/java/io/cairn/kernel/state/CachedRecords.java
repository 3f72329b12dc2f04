// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/** The records that have left the recent log and are still in memory. No method blocks. */
@ThreadSafe
public interface CachedRecords {
  /** Returns the encoded key-value of a put, or null if it is not cached. */
  @Nullable Bytes findCached(long main, int sub);

  /** Whether {@link #findCached} would probably return a record. It costs no copy. */
  boolean isCached(long main, int sub);
}
