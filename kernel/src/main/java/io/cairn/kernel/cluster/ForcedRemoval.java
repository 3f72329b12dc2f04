// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;

/**
 * The record of a member that a {@link Takeover} has removed.
 *
 * @param incarnation the member's data directory, or 0 if it was unknown. A cluster that is set up
 *     again has the same member ids, but other directories
 * @param kept the end of the survivor's log
 */
public record ForcedRemoval(long incarnation, Position kept) {
  private static final int BYTES = 3 * Long.BYTES;

  /** Whether the survivor had the committed entry at {@code committed}, and all before it. */
  public boolean keeps(Position committed) {
    return committed.index() <= kept.index() && committed.term() <= kept.term();
  }

  Bytes encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    return Bytes.of(out.putLong(incarnation).putLong(kept.term()).putLong(kept.index()).array());
  }

  static ForcedRemoval decode(Bytes encoded) {
    if (encoded.length() < BYTES) {
      throw new IllegalArgumentException("the record of a forced removal is too short");
    }
    ByteBuffer in = encoded.asByteBuffer();
    return new ForcedRemoval(in.getLong(), new Position(in.getLong(), in.getLong()));
  }
}
