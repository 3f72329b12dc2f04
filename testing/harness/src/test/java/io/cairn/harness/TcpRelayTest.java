// SPDX-License-Identifier: Apache-2.0
package io.cairn.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class TcpRelayTest {
  private static final Duration ONE_WAY = Duration.ofMillis(30);

  @Test
  void dataArrivesWholeAndLateInBothDirections() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    byte[] sent = new byte[200_000];
    new SplittableRandom(1).nextBytes(sent);
    try (ServerSocket listener = new ServerSocket(0, 1, loopback);
        TcpRelay relay =
            new TcpRelay(
                loopback,
                each ->
                    each.forward(
                        new InetSocketAddress(loopback, listener.getLocalPort()), ONE_WAY));
        Socket client = new Socket(loopback, relay.port())) {
      long begun = System.nanoTime();

      client.getOutputStream().write(sent);
      try (Socket server = listener.accept()) {
        server.getOutputStream().write(server.getInputStream().readNBytes(sent.length));
      }

      assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
      assertThat(Duration.ofNanos(System.nanoTime() - begun))
          .isGreaterThanOrEqualTo(ONE_WAY.multipliedBy(2));
    }
  }
}
