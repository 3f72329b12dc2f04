// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tls;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * Creates an {@link SSLEngine} for each connection. One instance serves one {@linkplain
 * TlsProvider.Role role}.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never. <b>Ownership.</b> An engine belongs to its
 * connection, which runs the engine's delegated tasks on a thread that may block (K5).
 * <b>Failure.</b> None: an unacceptable handshake fails later, in the engine.
 */
@ThreadSafe
public interface TlsEngines {
  /**
   * Creates a TLS engine for a new connection (K2, K3).
   *
   * @param remoteHost the host to connect to; for a listener, the client's IP address
   * @param remotePort the remote port
   */
  SSLEngine engine(String remoteHost, int remotePort);

  /**
   * The identity of the remote side (K6).
   *
   * @param session the session of an engine created here, after the handshake
   * @return empty if the listener does not authenticate clients by certificate
   */
  Optional<TlsIdentity> identify(SSLSession session);

  /**
   * Runs {@code close}, on any thread, if the remote side's certificate is revoked or its CA is
   * removed (K7). A provider that wraps another must pass this call on.
   *
   * @param session the session of an engine created here, after the handshake
   * @param close closes the connection without blocking; a new object for each connection
   * @return what the caller runs when the connection has closed
   */
  Runnable whenRevoked(SSLSession session, Runnable close);
}
