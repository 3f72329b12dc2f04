// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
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
  private static final int TAG_CLUSTER = 0x08;
  private static final int TAG_ID = 0x10;
  private static final int TAG_REPLACES = 0x18;
  private static final int TAG_PEER_URL = 0x22;

  Bytes encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    MemberFormat.writeVarint(out, TAG_CLUSTER, clusterId);
    MemberFormat.writeVarint(out, TAG_ID, id);
    MemberFormat.writeVarint(out, TAG_REPLACES, replaces);
    peerUrls.forEach(url -> MemberFormat.writeBytes(out, TAG_PEER_URL, Bytes.utf8(url)));
    return Bytes.of(out.toByteArray());
  }

  /**
   * Decodes a request. Throws {@link IllegalArgumentException} if the message is malformed or
   * incomplete.
   */
  static JoinRequest decode(Bytes message) {
    long clusterId = 0;
    long id = 0;
    long replaces = 0;
    List<String> urls = new ArrayList<>();
    WireCursor in = new WireCursor(message);
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_CLUSTER -> clusterId = in.varint();
        case TAG_ID -> id = in.varint();
        case TAG_REPLACES -> replaces = in.varint();
        case TAG_PEER_URL -> urls.add(in.bytes().toUtf8());
        default -> in.skip(tag);
      }
    }
    Optional<List<String>> parsed = PeerUrls.parse(urls);
    if (id == 0 || parsed.isEmpty()) {
      throw new IllegalArgumentException("a join request must have an ID and valid peer URLs");
    }
    return new JoinRequest(clusterId, id, replaces, parsed.get().stream().sorted().toList());
  }
}
