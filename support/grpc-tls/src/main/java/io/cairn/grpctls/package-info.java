// SPDX-License-Identifier: Apache-2.0
/**
 * TLS for gRPC connections on Netty, shared by the client listener and the peer network.
 *
 * <p>A {@code TlsGate} sets up TLS on incoming connections, and a {@code TlsDialer} does so on
 * outgoing connections. gRPC sees a connection only after a successful handshake. Slow handshake
 * steps run on separate threads, so that event loops do not wait.
 *
 * <p>{@code ServerSockets} binds addresses; {@code UnixSocket} prepares Unix sockets. {@code
 * Eviction} picks a connection to close when there are too many unidentified connections.
 *
 * <p>This package does not handle certificates. TLS engines come from {@link
 * io.cairn.spi.tls.TlsEngines}.
 *
 * <p>Start reading at {@code TlsGate}.
 */
@NullMarked
package io.cairn.grpctls;

import org.jspecify.annotations.NullMarked;
