// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of the peer network, which do not depend on the member's id.
 *
 * @param advertisedUrls this member's peer URLs, which it announces because other members may not
 *     know them yet
 * @param localAddress the address that outgoing connections are bound to; null to let the system
 *     choose
 * @param messageBytesMax the largest message to send or to accept, at least 1 KiB
 * @param queueBytesMax how many bytes may be queued per member and channel. A single message may
 *     exceed this limit
 * @param queueMessagesMax how many messages may be queued per member and channel
 * @param silenceMillis the time without a response after which an attempt to connect fails. An
 *     established connection is closed after 2.5 times as long
 * @param connectionsMax the maximum number of incoming connections, at least one
 */
public record PeerNetworkOptions(
    List<String> advertisedUrls,
    @Nullable InetAddress localAddress,
    int messageBytesMax,
    long queueBytesMax,
    int queueMessagesMax,
    long silenceMillis,
    int connectionsMax) {

  private static final int MESSAGE_BYTES_MIN = 1024;
  private static final int MESSAGES_WAITING = 4096;
  private static final long QUEUE_BYTES_MIN = 16 * 1024 * 1024;
  private static final int ELECTIONS_OF_SILENCE = 2;

  /**
   * The default connection limit. It allows three connections per member in the largest practical
   * cluster, doubled for reconnects.
   */
  private static final int CONNECTIONS_MAX = 256;

  /**
   * The minimum timeout, long enough to establish a connection on a busy machine and over a slow
   * network.
   */
  private static final long SILENCE_MILLIS_MIN = 1000;

  /** Validates the settings. */
  public PeerNetworkOptions {
    advertisedUrls = List.copyOf(advertisedUrls);
    if (messageBytesMax < MESSAGE_BYTES_MIN) {
      throw new IllegalArgumentException(
          "expected a message size limit of at least "
              + MESSAGE_BYTES_MIN
              + " bytes, not "
              + messageBytesMax);
    }
    if (queueBytesMax < 1 || queueMessagesMax < 1 || silenceMillis < 1 || connectionsMax < 1) {
      throw new IllegalArgumentException(
          "expected positive limits, not %d bytes, %d messages, %d ms, %d connections"
              .formatted(queueBytesMax, queueMessagesMax, silenceMillis, connectionsMax));
    }
  }

  /**
   * The default options. Each queue holds a few messages of the maximum size. The silence timeout
   * is twice the election timeout, but at least a second.
   */
  public static PeerNetworkOptions standard(
      List<String> advertisedUrls, int messageBytesMax, int electionMillis) {
    return new PeerNetworkOptions(
        advertisedUrls,
        null,
        messageBytesMax,
        Math.max(QUEUE_BYTES_MIN, 4L * messageBytesMax),
        MESSAGES_WAITING,
        Math.max(SILENCE_MILLIS_MIN, (long) ELECTIONS_OF_SILENCE * electionMillis),
        CONNECTIONS_MAX);
  }

  /**
   * Returns a copy with the message limit raised to at least {@code bytes}. The queue limits stay
   * unchanged, because an empty queue accepts a message even if it exceeds those limits.
   */
  public PeerNetworkOptions withMessagesUpTo(int bytes) {
    return new PeerNetworkOptions(
        advertisedUrls,
        localAddress,
        Math.max(messageBytesMax, bytes),
        queueBytesMax,
        queueMessagesMax,
        silenceMillis,
        connectionsMax);
  }

  /** Returns a copy that binds outgoing connections to {@code address}. */
  public PeerNetworkOptions withLocalAddress(InetAddress address) {
    return new PeerNetworkOptions(
        advertisedUrls,
        address,
        messageBytesMax,
        queueBytesMax,
        queueMessagesMax,
        silenceMillis,
        connectionsMax);
  }

  /** Returns a copy that allows at most {@code max} incoming connections. */
  public PeerNetworkOptions withConnectionsMax(int max) {
    return new PeerNetworkOptions(
        advertisedUrls,
        localAddress,
        messageBytesMax,
        queueBytesMax,
        queueMessagesMax,
        silenceMillis,
        max);
  }
}
