// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limit on concurrent client connections. */
final class ConnectionLimiterTest {
  private static final int CONNECTIONS_MAX = 4;
  private static final int SILENCE_MILLIS = 200;
  private static final int PATIENCE_MILLIS = 60_000;

  private final TransportFixture fixture = new TransportFixture();
  private final List<Socket> idle = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    fixture.start(
        new ScriptedStore(), TransportOptions.DEFAULT.withConnectionsMax(CONNECTIONS_MAX));
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : idle) {
      socket.close();
    }
    fixture.close();
  }

  @Test
  void connectionBeyondTheBoundIsServedWhenAnotherHasClosed() throws IOException {
    put();
    for (int i = 1; i < CONNECTIONS_MAX; i++) {
      greet(connect());
    }

    Socket further = connect();

    further.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> greet(further)).isInstanceOf(SocketTimeoutException.class);
    put();
    idle.getFirst().close();
    further.setSoTimeout(PATIENCE_MILLIS);
    greet(further);
  }

  @Test
  void idleConnectionGivesWayToAWaitingOne() throws IOException {
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      greet(connect());
    }
    Socket further = connect();

    fixture.memoryNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ConnectionLimiter.IDLE_MILLIS));

    greet(further);
    // The stream ends, or the socket times out and the test fails.
    assertThat(idle.getFirst().getInputStream().readAllBytes()).isNotEmpty();
  }

  @Test
  void connectionsAreAcceptedAgainWhenTheMemoryLimitHasRisen() throws IOException {
    long capacity = fixture.memory.capacity();
    fixture.memory.setCapacity(16 << 10);
    greet(connect());
    greet(connect());
    assertThat(fixture.logged()).singleElement().asString().contains("--memory-budget");
    Socket further = connect();

    fixture.memory.setCapacity(capacity);

    greet(further);
  }

  @Test
  void reachedBoundIsReportedOnceWithItsRemedy() throws IOException {
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      greet(connect());
    }
    idle.removeFirst().close();
    greet(connect());

    assertThat(fixture.logged()).singleElement().asString().contains("WARN", "LimitNOFILE");
  }

  private void put() {
    assertThat(
            KVGrpc.newBlockingStub(fixture.channel())
                .put(PutRequest.getDefaultInstance())
                .hasHeader())
        .isTrue();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(fixture.address().getAddress(), fixture.address().getPort());
    socket.setSoTimeout(PATIENCE_MILLIS);
    idle.add(socket);
    return socket;
  }

  /** Reads the first byte of the settings with which the server begins every connection. */
  private static void greet(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read()).isNotNegative();
  }
}
