// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

final class TlsHandshakeTest {
  private final List<String> outcomes = new ArrayList<>();

  private final class Outcomes implements TlsHandshake.Outcome {
    @Override
    public void succeeded(Channel connection) {
      outcomes.add("succeeded");
    }

    @Override
    public void failed(ChannelHandlerContext connection, Throwable cause) {
      outcomes.add("failed: " + cause.getMessage());
    }
  }

  /** The certificate was verified, but its names cannot be read. */
  private static final class UnreadableNames implements TlsEngines {
    @Override
    public SSLEngine engine(String remoteHost, int remotePort) {
      throw new AssertionError("the test has its own engine");
    }

    @Override
    public Optional<TlsIdentity> identify(SSLSession session) {
      throw new IllegalStateException("unreadable names");
    }

    @Override
    public Runnable whenRevoked(SSLSession session, Runnable close) {
      throw new AssertionError("no handshake was expected to succeed");
    }
  }

  @Test
  void clientWithUnreadableCertificateIsRefused() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    EmbeddedChannel connection =
        new EmbeddedChannel(
            new TlsHandshake(
                new UnreadableNames(),
                engine,
                new HandshakeSteps(
                    new HandshakeThreads("test"), MemoryAccount.UNLIMITED.newCharge()),
                new ChannelInboundHandlerAdapter(),
                new Outcomes()));

    connection.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);

    assertThat(outcomes).containsExactly("failed: unreadable names");
  }
}
