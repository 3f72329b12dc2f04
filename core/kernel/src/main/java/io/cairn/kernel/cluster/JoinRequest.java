// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import java.util.List;
import java.util.Optional;

/**
 * A request to join the cluster as a learner. It is a protobuf message with the fields cluster id
 * (1), id (2), replaced id (3) and peer URL (4, repeated). Unknown fields are skipped.
 *
 * @param id the new id, chosen at random by the sender
 * @param replaces the member that had these URLs when the sender last read the membership; 0 if
 *     there was none. This field keeps a delayed request from removing a member that joined later
 */
record JoinRequest(long clusterId, long id, long replaces, List<String> peerUrls) {
  private static final int CLUSTER = 1;
  private static final int ID = 2;
  private static final int REPLACES = 3;
  private static final int PEER_URL = 4;

  Bytes encode() {
    return new FieldWriter()
        .explicitNumber(CLUSTER, clusterId)
        .explicitNumber(ID, id)
        .explicitNumber(REPLACES, replaces)
        .strings(PEER_URL, peerUrls)
        .encoded();
  }

  /**
   * Decodes a request. Throws {@link IllegalArgumentException} if the message is malformed or
   * incomplete.
   */
  static JoinRequest decode(Bytes message) {
    FieldReader in = new FieldReader(message);
    long id = in.number(ID);
    Optional<List<String>> parsed = PeerUrls.parse(in.strings(PEER_URL));
    if (id == 0 || parsed.isEmpty()) {
      throw new IllegalArgumentException("a join request must have an ID and valid peer URLs");
    }
    return new JoinRequest(
        in.number(CLUSTER), id, in.number(REPLACES), parsed.get().stream().sorted().toList());
  }
}
