// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a TLS provider: it holds certificates, keys and trusted CAs, and creates an
 * {@link javax.net.ssl.SSLEngine} for every connection.
 *
 * <p>Transports and the peer network own the sockets and drive the engines. They know nothing of
 * certificates, so a provider can renew them at any time.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>K1 {@code open} loads everything that the role needs. If something is missing or invalid,
 *       it fails with an {@link java.io.IOException} that names the file or the setting. It may
 *       block; creating engines does not.
 *   <li>K2 Every call of {@code engine} returns a new engine that has not begun its handshake. The
 *       engine is in client mode for {@code PEER_CONNECTION}, and in server mode for listeners.
 *   <li>K3 An outgoing connection offers {@code h2} by ALPN. A listener chooses {@code h2} or
 *       {@code http/1.1} if a client offers it, and accepts clients that offer neither or use no
 *       ALPN. If a client offers both, the client listener should choose {@code h2}, because gRPC
 *       through a proxy needs it. The peer listener should choose {@code http/1.1}, which its HTTP
 *       endpoints need.
 *   <li>K4 A handshake succeeds only if the remote certificate is trusted. A listener that requires
 *       client certificates refuses clients without one, and certificates of unknown CAs. An
 *       outgoing connection refuses certificates of unknown CAs, and certificates that are not
 *       valid for the host it connects to.
 *   <li>K5 Slow steps of a handshake, such as signatures and DNS look-ups, are delegated tasks of
 *       the engine.
 *   <li>K6 {@code identify} returns names only from a certificate that was verified in the
 *       handshake.
 *   <li>K7 Renewed certificates, keys and CAs apply to engines created afterwards; existing
 *       connections continue, unless their certificate is revoked or its CA is removed. Invalid
 *       material is ignored, and the previous material stays in use.
 * </ul>
 *
 * <p>Start reading at {@link io.cairn.spi.tls.TlsProvider}. This package knows no transport.
 */
@NullMarked
package io.cairn.spi.tls;

import org.jspecify.annotations.NullMarked;
