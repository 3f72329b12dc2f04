// SPDX-License-Identifier: Apache-2.0
/**
 * TLS for gRPC connections on Netty, shared by the listener for clients and the network between
 * members.
 *
 * <p>A {@code TlsGate} precedes gRPC on accepted connections and a {@code TlsDialer} on outgoing
 * ones. gRPC sees a connection only after a successful handshake. Slow handshake steps run on
 * separate threads, so that event loops do not wait.
 *
 * <p>{@code ServerSockets} binds addresses; {@code UnixSocket} prepares Unix sockets. {@code
 * Eviction} decides which connection is closed when too many are unidentified.
 *
 * <p>This package does not handle certificates. TLS engines come from {@link
 * io.cairn.spi.tls.TlsEngines}.
 *
 * <p>Start reading at {@code TlsGate}.
 */
@NullMarked
package io.cairn.grpctls;

import org.jspecify.annotations.NullMarked;
