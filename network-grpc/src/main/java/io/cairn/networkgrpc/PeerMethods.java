// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Options;
import io.cairn.spi.network.PeerNetwork;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines the gRPC methods that members call on each other, and the settings for those connections.
 */
final class PeerMethods {
  /** The gRPC method that returns the cluster description. Any client may call it. */
  static final String DESCRIBE = "/cairn.Peer/Describe";

  /**
   * The gRPC method for joining the cluster. The request is in the header {@link #JOIN_REQUEST}.
   */
  static final String JOIN = "/cairn.Peer/Join";

  /**
   * The header that carries a join request. Headers have a size limit, so the request's size is
   * limited too.
   */
  static final String JOIN_REQUEST = "cairn-join-bin";

  /**
   * The HTTP/2 settings for peer connections. A member needs only one stream per connection. HTTP/2
   * pings on idle connections are only a fallback, because each peer link sends its own pings at a
   * shorter interval.
   */
  static final Http2Options HTTP2 =
      new Http2Options(8, BatchStream.WINDOW_BYTES, 5_000, 10_000, 5_000);

  /**
   * A member of R9 sends {@link Frame#CALL_BACK} and {@link Frame#SILENT} only to a caller with
   * this header.
   */
  static final HeaderField OFFERS_TO_CALL_BACK = new HeaderField("cairn-call-back", "offered");

  /** Marks the stream of a {@link CallBack}. */
  static final HeaderField CALLS_BACK = new HeaderField("cairn-call-back", "made");

  /** The header that carries the handshake, in both the request and the response. */
  private static final String HELLO = "cairn-hello-bin";

  private PeerMethods() {}

  /** Returns the gRPC method path for {@code channel}. */
  static String of(PeerNetwork.Channel channel) {
    return switch (channel) {
      case CONSENSUS -> "/cairn.Peer/Consensus";
      case SNAPSHOT -> "/cairn.Peer/Snapshot";
      case KERNEL -> "/cairn.Peer/Kernel";
    };
  }

  /** Returns the channel for a gRPC method path, or null if there is none. */
  static PeerNetwork.@Nullable Channel channelAt(@Nullable String path) {
    return Arrays.stream(PeerNetwork.Channel.values())
        .filter(channel -> of(channel).equals(path))
        .findAny()
        .orElse(null);
  }

  /** Whether {@code headers} contain {@code field}. */
  static boolean has(List<HeaderField> headers, HeaderField field) {
    return field.value().equals(HeaderField.find(headers, field.name()));
  }

  /** Encodes {@code handshake} as a header. */
  static HeaderField hello(Handshake handshake) {
    return new HeaderField(
        HELLO, Base64.getEncoder().withoutPadding().encodeToString(handshake.encode()));
  }

  /**
   * Returns the handshake in {@code headers}. If the handshake is missing, this fails with the
   * message {@code ifAbsent}.
   */
  static Handshake handshakeIn(List<HeaderField> headers, String ifAbsent) throws MalformedInput {
    String text = HeaderField.find(headers, HELLO);
    if (text == null) {
      throw new MalformedInput(ifAbsent);
    }
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new MalformedInput("its handshake is not Base64: " + e.getMessage());
    }
    return Handshake.parse(bytes);
  }
}
