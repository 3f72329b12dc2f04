// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;

/**
 * The payload of a log entry that binds a member to its data directory. It consists of the member
 * ID and the incarnation (8 bytes each, big endian).
 *
 * @param member the member that is bound
 * @param incarnation the ID of the data directory that the member must use from this entry on
 */
public record Binding(long member, long incarnation) {
  public Bytes encode() {
    return Bytes.of(ByteBuffer.allocate(16).putLong(member).putLong(incarnation).array());
  }

  public static Binding decode(Bytes payload) {
    if (payload.length() != 16) {
      throw new IllegalArgumentException(
          "expected a binding of 16 bytes, but found " + payload.length() + " bytes");
    }
    ByteBuffer in = payload.asByteBuffer();
    return new Binding(in.getLong(), in.getLong());
  }

  /**
   * Returns the configuration with this binding applied. If the member is already bound, the
   * configuration is unchanged.
   */
  public Configuration apply(Configuration before) {
    Configuration.Member present = before.find(member);
    return present == null || present.incarnation() != 0
        ? before
        : before.with(new Configuration.Member(member, present.learner(), incarnation));
  }
}
