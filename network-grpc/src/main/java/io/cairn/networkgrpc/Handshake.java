// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The handshake that members exchange at the start of a stream. The connecting member sends its
 * handshake in the request headers. The accepting member replies in the response headers.
 *
 * <p>A handshake begins with the newest and the oldest version that the member supports, in a
 * format that never changes. Both sides then use the lower of the two newest versions. Later
 * versions append their fields, which earlier versions ignore.
 *
 * @param clusterId the sender's cluster
 * @param from the sender
 * @param to the member that the sender expects to reach
 * @param incarnation the random id of the sender's data directory
 * @param boot how many times the sender has started with that directory
 * @param urls the sender's peer URLs
 * @param evidence the history of the sender's data directory, which the other member's gate checks;
 *     empty if the engine presents none
 */
record Handshake(
    long clusterId,
    long from,
    long to,
    long incarnation,
    long boot,
    List<String> urls,
    Bytes evidence) {

  /** The newest supported version of the peer protocol. */
  static final int VERSION = 1;

  /** The oldest supported version. */
  static final int OLDEST_VERSION = 1;

  private static final int URLS_MAX = 16;
  private static final int FIXED_BYTES = 2 * Short.BYTES + 5 * Long.BYTES + 1;

  /** Copies the first {@link #URLS_MAX} URLs and drops the rest. */
  Handshake {
    urls = List.copyOf(urls.subList(0, Math.min(URLS_MAX, urls.size())));
  }

  /** Creates the handshake that {@code self} sends to the member {@code to}. */
  static Handshake of(PeerIdentity self, long to, List<String> urls, Bytes evidence) {
    return new Handshake(
        self.clusterId(), self.memberId(), to, self.incarnation(), self.boot(), urls, evidence);
  }

  /** Encodes the handshake. */
  byte[] encode() {
    List<byte[]> texts = urls.stream().map(url -> url.getBytes(StandardCharsets.UTF_8)).toList();
    int size = FIXED_BYTES + texts.stream().mapToInt(text -> Short.BYTES + text.length).sum();
    size += evidence.length() == 0 ? 0 : Short.BYTES + evidence.length();
    ByteBuffer out = ByteBuffer.allocate(size);
    out.putShort((short) VERSION).putShort((short) OLDEST_VERSION);
    out.putLong(clusterId).putLong(from).putLong(to).putLong(incarnation).putLong(boot);
    out.put((byte) texts.size());
    texts.forEach(text -> out.putShort((short) text.length).put(text));
    if (evidence.length() > 0) {
      out.putShort((short) evidence.length()).put(evidence.asByteBuffer());
    }
    return out.array();
  }

  /**
   * Decodes a handshake.
   *
   * @throws MalformedInput if it is invalid, or no version is supported by both sides
   */
  static Handshake parse(byte[] bytes) throws MalformedInput {
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      int newest = Short.toUnsignedInt(in.getShort());
      int oldest = Short.toUnsignedInt(in.getShort());
      if (newest < OLDEST_VERSION || oldest > VERSION) {
        throw new MalformedInput(
            ("it supports versions %d to %d of the peer protocol, but this member supports "
                    + "%d to %d")
                .formatted(oldest, newest, OLDEST_VERSION, VERSION));
      }
      long clusterId = in.getLong();
      long from = in.getLong();
      long to = in.getLong();
      long incarnation = in.getLong();
      long boot = in.getLong();
      List<String> urls = urls(in);
      Bytes evidence = in.hasRemaining() ? Bytes.of(text(in)) : Bytes.EMPTY;
      return new Handshake(clusterId, from, to, incarnation, boot, urls, evidence);
    } catch (BufferUnderflowException e) {
      throw new MalformedInput("its handshake is truncated");
    }
  }

  private static List<String> urls(ByteBuffer in) {
    int count = Byte.toUnsignedInt(in.get());
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      urls.add(new String(text(in), StandardCharsets.UTF_8));
    }
    return urls;
  }

  private static byte[] text(ByteBuffer in) {
    int length = Short.toUnsignedInt(in.getShort());
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] text = new byte[length];
    in.get(text);
    return text;
  }
}
