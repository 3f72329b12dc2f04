// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of members in the registry's table and in configuration entries. It is a protobuf
 * message with the fields name (1), peer URLs (2), client URLs (3) and learner (4). The ID is
 * stored separately.
 *
 * <p>Empty and false fields are omitted. Unknown fields are skipped, so that a later release can
 * add some.
 */
final class MemberFormat {
  private static final int TAG_NAME = 0x0a;
  private static final int TAG_PEER_URL = 0x12;
  private static final int TAG_CLIENT_URL = 0x1a;
  private static final int TAG_LEARNER = 0x20;

  private MemberFormat() {}

  static Bytes encode(Member member) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (!member.name().isEmpty()) {
      writeBytes(out, TAG_NAME, Bytes.utf8(member.name()));
    }
    member.peerUrls().forEach(url -> writeBytes(out, TAG_PEER_URL, Bytes.utf8(url)));
    member.clientUrls().forEach(url -> writeBytes(out, TAG_CLIENT_URL, Bytes.utf8(url)));
    if (member.learner()) {
      writeVarint(out, TAG_LEARNER, 1);
    }
    return Bytes.of(out.toByteArray());
  }

  /** Decodes a member. Throws {@link IllegalArgumentException} if the bytes are malformed. */
  static Member decode(long id, Bytes encoded) {
    String name = "";
    List<String> peerUrls = new ArrayList<>();
    List<String> clientUrls = new ArrayList<>();
    boolean learner = false;
    WireCursor in = new WireCursor(encoded);
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_NAME -> name = in.bytes().toUtf8();
        case TAG_PEER_URL -> peerUrls.add(in.bytes().toUtf8());
        case TAG_CLIENT_URL -> clientUrls.add(in.bytes().toUtf8());
        case TAG_LEARNER -> learner = in.bool();
        default -> in.skip(tag);
      }
    }
    return new Member(id, name, peerUrls, clientUrls, learner);
  }

  static void writeBytes(ByteArrayOutputStream out, int tag, Bytes field) {
    writeVarint(out, tag, field.length());
    out.write(field.array(), field.offset(), field.length());
  }

  static void writeVarint(ByteArrayOutputStream out, int tag, long value) {
    byte[] scratch = new byte[20];
    int end = WireCursor.writeVarint(scratch, 0, tag);
    out.write(scratch, 0, WireCursor.writeVarint(scratch, end, value));
  }
}
