// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.grpctls.TlsDialer;
import io.cairn.spi.network.NetworkPlugin;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

  /**
   * A message may exceed the request size limit by this many bytes, which leaves space for the
   * metadata of a log entry.
   */
  private static final int ENVELOPE_BYTES = 4 << 20;

  private static final int MESSAGES_WAITING = 4096;
  private static final long QUEUE_BYTES_MIN = 16 * 1024 * 1024;
  private static final int ELECTIONS_OF_SILENCE = 2;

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
   * Returns how long the member at {@code url} may take to respond on a new connection. TLS gets
   * extra time, because busy processors delay its handshake, and a timeout would only make the
   * handshake start over.
   */
  long firstResponseNanos(PeerUrl url) {
    return TimeUnit.MILLISECONDS.toNanos(
        silenceMillis + (url.isSecure() ? TlsDialer.HANDSHAKE_MILLIS_MAX : 0));
  }

  /**
   * Derives the options from those of the member. The silence timeout is twice the election
   * timeout, but at least a second.
   *
   * <p>Each queue holds a few of the largest requests. It need not be as large as the message
   * limit, because an empty queue accepts a message of any size.
   */
  static PeerNetworkOptions of(NetworkPlugin.Options member) {
    int requestBytes = member.requestBytesMax() + ENVELOPE_BYTES;
    return new PeerNetworkOptions(
        member.advertisedUrls(),
        member.localAddress(),
        Math.max(GrpcNetworkPlugin.MESSAGE_BYTES_MIN, requestBytes),
        Math.max(QUEUE_BYTES_MIN, 4L * requestBytes),
        MESSAGES_WAITING,
        Math.max(SILENCE_MILLIS_MIN, (long) ELECTIONS_OF_SILENCE * member.electionMillis()),
        member.connectionsMax());
  }
}
