// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Streams a range in parts, sorted by a field other than the key. All keys must be read before the
 * first part can be sent.
 *
 * <p>etcd sorts each part separately, and starts the next part after the last key sent. If there
 * are several parts, etcd therefore repeats or omits keys. This class instead sorts the whole range
 * and then splits it into parts.
 */
@OnLane("caller")
final class SortedRangePages implements RangeStream {
  private final RangeResult range;
  private int given;

  SortedRangePages(RangeResult range) {
    this.range = range;
  }

  @Override
  public CompletionStage<Part> next() {
    List<Bytes> kvs = range.kvs();
    int end = given;
    for (long bytes = 0;
        end < kvs.size() && bytes < Scale.bytes(LongRangeResult.PART_BYTES);
        end++) {
      bytes += kvs.get(end).length();
    }
    List<Bytes> part = kvs.subList(given, end);
    given = end;
    return CompletableFuture.completedFuture(
        end < kvs.size()
            ? new Part(new RangeResult(RangePages.NO_HEADER, part, false, 0), false)
            : new Part(new RangeResult(range.header(), part, range.more(), range.count()), true));
  }

  @Override
  public void close() {
    // There is nothing to release here. The range's memory is released when the client's call
    // finishes.
  }
}
