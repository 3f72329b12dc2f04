// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.ResponseHeader;
import org.jspecify.annotations.Nullable;

/** Executes range requests against a published state of this member. */
final class LocalRanges {
  private LocalRanges() {}

  /**
   * Reads the range.
   *
   * @return null if {@code records} could not supply the records, or if this read is long and
   *     {@code records} accepts only short reads
   * @throws io.cairn.spi.store.StoreException if the revision cannot be read
   */
  static @Nullable RangeResult read(
      RangeRequest request, StateView view, ReadExecutor.Records records, ResponseHeader header) {
    long at = ReadRevision.of(request.revision(), view.state());
    RangeReader read = new RangeReader(view.keys(), request, at);
    if (records.isShort() && !request.range().isSingle()) {
      // Treat every read at an older revision as a long read. Finding out how many keys it covers
      // would require a scan, which could itself be slow.
      if (at != IndexReader.LATEST || read.keysMax() > Scale.count(ReadExecutor.SHORT_KEYS)) {
        return null;
      }
    }
    return read.read(header, records);
  }
}
