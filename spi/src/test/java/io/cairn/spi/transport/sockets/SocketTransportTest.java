// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.TransportOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The limits of the transport. The transport kit tests its life cycle, in the Redis example. */
final class SocketTransportTest {
  private static final int CAPACITY = 1 << 20;

  private record NoLog() implements EventLog {
    @Override
    public boolean writes(Level level) {
      return false;
    }

    @Override
    public void log(Level level, String message, Field... fields) {}
  }

  private final ClientMemory memory = new ClientMemory(CAPACITY, () -> 0, new NoLog());
  private final SocketTransport transport =
      new SocketTransport(
          PluginDescriptor.of(
              "test", PluginDescriptor.Kind.TRANSPORT, PluginDescriptor.SPI_VERSION, "a test"),
          memory,
          new NoLog(),
          client -> {
            var _ = client.input().readNBytes(new DataInputStream(client.input()).readInt());
            client.send(Bytes.utf8("+"));
          });
  private final InetSocketAddress address;

  SocketTransportTest() throws IOException {
    Class<?>[] type = {StoreService.class};
    var unused =
        (StoreService) Proxy.newProxyInstance(type[0].getClassLoader(), type, (_, _, _) -> type);
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    address =
        transport
            .start(unused, List.of(any), TransportOptions.DEFAULT.withConnectionsMax(2))
            .getFirst();
  }

  @AfterEach
  void nothingStaysCharged() {
    transport.stop();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void requestsAreChargedOneAtATimeAndOneThatDoesNotFitEndsItsConnection() throws IOException {
    try (Socket client = connect();
        Socket other = connect()) {
      for (int i = 0; i < 20; i++) {
        assertThat(isServed(client, CAPACITY / 8)).isTrue();
      }

      assertThat(isServed(client, CAPACITY)).isFalse();
      assertThat(isServed(other, 10)).isTrue();
    }
  }

  @Test
  void connectionBeyondTheLimitIsClosed() throws IOException {
    try (Socket first = connect();
        Socket second = connect()) {
      assertThat(isServed(first, 1) && isServed(second, 1)).isTrue();

      try (Socket third = connect()) {
        assertThat(isServed(third, 1)).isFalse();
      }
    }
  }

  private Socket connect() throws IOException {
    return new Socket(address.getAddress(), address.getPort());
  }

  private static boolean isServed(Socket client, int bytes) throws IOException {
    try {
      client.getOutputStream().write(ByteBuffer.allocate(4 + bytes).putInt(bytes).array());
      return client.getInputStream().read() == '+';
    } catch (SocketException reset) {
      return false;
    }
  }
}
