// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Member;

/**
 * The encoding of members in the registry's table and in configuration entries. It is a protobuf
 * message with the fields name (1), peer URLs (2), client URLs (3) and learner (4). The ID is
 * stored separately.
 *
 * <p>Empty and false fields are omitted. Unknown fields are skipped, so that a later release can
 * add some.
 */
final class MemberFormat {
  private static final int NAME = 1;
  private static final int PEER_URL = 2;
  private static final int CLIENT_URL = 3;
  private static final int LEARNER = 4;

  private MemberFormat() {}

  static Bytes encode(Member member) {
    return new FieldWriter()
        .bytes(NAME, Bytes.utf8(member.name()))
        .strings(PEER_URL, member.peerUrls())
        .strings(CLIENT_URL, member.clientUrls())
        .flag(LEARNER, member.learner())
        .encoded()
        .compact();
  }

  /** Decodes a member. Throws {@link IllegalArgumentException} if the bytes are malformed. */
  static Member decode(long id, Bytes encoded) {
    FieldReader in = new FieldReader(encoded);
    return new Member(
        id, in.string(NAME), in.strings(PEER_URL), in.strings(CLIENT_URL), in.flag(LEARNER));
  }
}
