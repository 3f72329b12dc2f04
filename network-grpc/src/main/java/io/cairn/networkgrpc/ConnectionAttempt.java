// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of a {@link Link}. Passes its events to the link, which ignores former attempts. */
@OnLane("peer-network")
final class ConnectionAttempt implements OutgoingCall.Listener {
  private final Link link;
  private final NetworkLoop loop;
  private final PeerUrl url;
  private final OutgoingCall call;

  /**
   * Begins to connect to {@code address}, which is one of {@code url}.
   *
   * @throws IOException if the URL requires TLS and this member has no certificate
   */
  ConnectionAttempt(
      Link link,
      PeerEnvironment environment,
      PeerUrl url,
      InetSocketAddress address,
      String path,
      Handshake handshake)
      throws IOException {
    this.link = link;
    this.loop = environment.loop();
    this.url = url;
    this.call =
        environment.dialer().call(url, address, path, List.of(PeerMethods.hello(handshake)), this);
  }

  PeerUrl url() {
    return url;
  }

  OutgoingCall call() {
    return call;
  }

  @Override
  public void greeted(List<HeaderField> headers) {
    loop.run(() -> link.greeted(this, headers));
  }

  @Override
  public void received(Bytes batch) {
    loop.run(() -> link.came(this, batch));
  }

  @Override
  public void writable() {
    loop.run(() -> link.ready(this));
  }

  @Override
  public void ended(String reason, @Nullable Rejection rejection) {
    link.failed(this, reason, rejection);
  }
}
