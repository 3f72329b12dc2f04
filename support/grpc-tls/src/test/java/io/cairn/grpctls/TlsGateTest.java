// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

final class TlsGateTest {
  private static final String REQUEST = "GET / HTTP/1.1";
  private static final byte[] HANDSHAKE = {0x16, 3, 1, 0, 0};

  private final List<String> log = new ArrayList<>();
  private final TlsGate gate = new TlsGate("client", new NoEngines(), new Lines());

  private final class Lines implements EventLog {
    @Override
    public boolean writes(Level level) {
      return true;
    }

    @Override
    public void log(Level level, String message, Field... fields) {
      log.add(level + " " + message + " " + Arrays.toString(fields));
    }
  }

  /** A stub for connections that close before a TLS engine is needed. */
  private static final class NoEngines implements TlsEngines {
    @Override
    public SSLEngine engine(String remoteHost, int remotePort) {
      throw new AssertionError("no handshake was expected");
    }

    @Override
    public Optional<TlsIdentity> identify(SSLSession session) {
      return Optional.empty();
    }

    @Override
    public Runnable whenRevoked(SSLSession session, Runnable close) {
      throw new AssertionError("no handshake was expected to succeed");
    }
  }

  private EmbeddedChannel connect(Security security) {
    return new EmbeddedChannel(gate.before(new ChannelInboundHandlerAdapter(), security));
  }

  private static ByteBuf text() {
    return Unpooled.copiedBuffer(REQUEST, US_ASCII);
  }

  @Test
  void plainTextIsRefusedWhereTlsIsDemanded() {
    EmbeddedChannel connection = connect(Security.TLS);

    connection.writeInbound(text());

    assertThat(connection.isOpen()).isFalse();
    assertThat(connection.<Object>readInbound()).isNull();
    assertThat(log)
        .singleElement()
        .asString()
        .startsWith("WARN rejected connection on client endpoint")
        .contains("tls: first record does not look like a TLS handshake");
  }

  @Test
  void tlsIsRefusedOnPlainAddress() {
    EmbeddedChannel connection = connect(Security.PLAIN);

    connection.writeInbound(Unpooled.wrappedBuffer(HANDSHAKE));

    assertThat(connection.isOpen()).isFalse();
    assertThat(connection.<Object>readInbound()).isNull();
    assertThat(log)
        .singleElement()
        .asString()
        .contains("the client uses TLS, but this URL is http");
  }

  @Test
  void plainTextPassesWhereItIsAccepted() {
    for (Security security : List.of(Security.PLAIN, Security.BOTH)) {
      EmbeddedChannel connection = connect(security);

      connection.writeInbound(text());

      assertThat(connection.<ByteBuf>readInbound().toString(US_ASCII)).isEqualTo(REQUEST);
      assertThat(log).isEmpty();
    }
  }

  @Test
  void silentConnectionIsClosedAfterTenSeconds() {
    EmbeddedChannel connection = connect(Security.TLS);

    connection.advanceTimeBy(9, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isTrue();

    connection.advanceTimeBy(2, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void hostWithMostUnfinishedHandshakesLosesItsOldest() {
    EmbeddedChannel modest = connectFrom("192.0.2.1");
    List<EmbeddedChannel> flood = new ArrayList<>();
    for (int i = 1; i < TlsGate.UNFINISHED_MAX; i++) {
      flood.add(connectFrom("192.0.2.2"));
    }
    assertThat(flood).allMatch(EmbeddedChannel::isOpen);

    EmbeddedChannel newest = connectFrom("192.0.2.3");

    assertThat(List.of(modest, newest)).allMatch(EmbeddedChannel::isOpen);
    assertThat(flood).filteredOn(each -> !each.isOpen()).containsExactly(flood.getFirst());
    assertThat(log).singleElement().asString().contains("192.0.2.2", "unfinished TLS handshakes");
  }

  @Test
  void handshakeWithoutMemoryIsRefusedBeforeItHasAnEngine() {
    var memory = new ClientMemory(TlsGate.HANDSHAKE_BYTES / 2, () -> 0, new Lines());
    var connection =
        new EmbeddedChannel(
            gate.before(
                new ChannelInboundHandlerAdapter(), Security.TLS, memory.open("c", 0, () -> {})));

    connection.writeInbound(Unpooled.wrappedBuffer(HANDSHAKE));

    assertThat(connection.isOpen()).isFalse();
    assertThat(log.getLast()).contains("rejected connection", "the memory limit");
  }

  private EmbeddedChannel connectFrom(String host) {
    var remote = new InetSocketAddress(InetAddress.ofLiteral(host), 1);
    EmbeddedChannel connection =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return remote;
          }
        };
    connection.pipeline().addLast(gate.before(new ChannelInboundHandlerAdapter(), Security.TLS));
    return connection;
  }

  @Test
  void repeatedRefusalsAreLoggedOnce() {
    for (int i = 0; i < 100; i++) {
      connect(Security.TLS).writeInbound(text());
    }

    assertThat(log).hasSize(1);
  }
}
