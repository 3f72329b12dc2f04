// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.OnLane;
import java.util.concurrent.CompletionStage;

/**
 * The result of a range request, which the transport pulls in parts. All parts are read at the same
 * revision.
 *
 * <p><b>Threads.</b> Only one thread at a time may use the stream. The caller must wait for each
 * part before requesting the next.
 */
@OnLane("caller")
public interface RangeStream extends AutoCloseable {
  /**
   * One part of the range's result.
   *
   * @param result its key-values; the fields {@code header}, {@code more} and {@code count} are set
   *     in the last part only
   * @param last whether this is the last part
   */
  record Part(RangeResult result, boolean last) {}

  /**
   * Returns the next part of the result. The stage fails for the same reasons as a range request,
   * in particular if a compaction removes the revision meanwhile.
   */
  CompletionStage<Part> next();

  /** Closes the stream and discards any unread key-values. */
  @Override
  void close();
}
