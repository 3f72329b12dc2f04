// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A range result that exceeds the memory available for responses. Its total size is known in
 * advance, so the transport can send the length of the message first. The key-values are read while
 * the message is being sent.
 *
 * <p><b>Threads.</b> One at a time; the next part is requested after the previous one has arrived.
 */
@OnLane("caller")
public non-sealed interface LongRangeResult extends RangeAnswer, AutoCloseable {
  /** The target size for each part of the result. A single large key-value may exceed it. */
  int PART_BYTES = 1 << 20;

  /**
   * The total size of the key-values as a repeated protobuf field. It includes a one-byte tag and a
   * varint length for each key-value.
   */
  long fieldBytes();

  /**
   * Returns the next part of the result. Each part has at least one key-value. Call this method
   * until the parts add up to {@link #fieldBytes}. The stage fails for the same reasons as a range
   * request, in particular if a compaction removes the revision meanwhile.
   */
  CompletionStage<List<Bytes>> next();

  /** Discards the parts of the result that have not been read. */
  @Override
  void close();
}
