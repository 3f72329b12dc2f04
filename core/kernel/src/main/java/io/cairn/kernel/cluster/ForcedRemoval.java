// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The record of a member that a {@link Takeover} has removed.
 *
 * @param incarnation the member's data directory, or 0 if it was unknown. A cluster that is set up
 *     again has the same member ids, but other directories
 * @param kept the end of the survivor's log
 * @param takeover identifies the takeover, and orders it after earlier ones. The survivor also
 *     stores a record under this number in place of an id, so that each takeover has one
 * @param peerUrl where the member ran, because it may take over there too
 */
public record ForcedRemoval(long incarnation, Position kept, long takeover, String peerUrl) {
  private static final int BYTES = 4 * Long.BYTES;

  /** Whether the survivor had the committed entry at {@code committed}, and all before it. */
  public boolean keeps(Position committed) {
    return committed.index() <= kept.index() && committed.term() <= kept.term();
  }

  /** The latest takeover of a history, or 0. */
  static long findLatest(Map<Long, ForcedRemoval> records) {
    return records.values().stream().mapToLong(ForcedRemoval::takeover).max().orElse(0);
  }

  Bytes encode() {
    byte[] url = peerUrl.getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(BYTES + url.length);
    out.putLong(incarnation).putLong(kept.term()).putLong(kept.index());
    return Bytes.of(out.putLong(takeover).put(url).array());
  }

  static ForcedRemoval decode(Bytes encoded) {
    if (encoded.length() < BYTES) {
      throw new IllegalArgumentException("the record of a forced removal is too short");
    }
    ByteBuffer in = encoded.asByteBuffer();
    return new ForcedRemoval(
        in.getLong(),
        new Position(in.getLong(), in.getLong()),
        in.getLong(),
        StandardCharsets.UTF_8.decode(in).toString());
  }
}
