// SPDX-License-Identifier: Apache-2.0
/**
 * Messages between members over gRPC: the peer network of a server.
 *
 * <p>Every member opens one stream per channel to every other member, each on a separate
 * connection, so that a snapshot never delays a heartbeat. Messages go from the member that opened
 * a stream to the one that accepted the stream. Only the responses to requests and to pings travel
 * in the other direction.
 *
 * <ul>
 *   <li>The opener's headers and the acceptor's headers carry a {@code Handshake}: version of the
 *       protocol, cluster, both members, incarnation and boot. {@code HandshakeValidator} checks
 *       the handshake on both sides, and rejects an invalid one with a reason.
 *   <li>After that, each gRPC message is a {@code FrameBatch}: frames that were queued together are
 *       sent together.
 *   <li>A {@code Link} is one outgoing stream with its bounded {@code Outbox}, and reconnects
 *       automatically. An {@code Inbound} is one accepted stream, which reads the next batch only
 *       after the previous batch has been processed.
 * </ul>
 *
 * <p>Everything except queuing happens on one event loop, {@code NetworkLoop}, which is a lane. The
 * member of a single-member cluster only binds its port. Connections are created, and their classes
 * loaded, when the first other member appears.
 *
 * <p>This is an adapter: it may know gRPC, Netty and sockets. It must never look inside a message,
 * nor decide which members belong to the cluster.
 *
 * <p>Start reading at {@code GrpcPeerNetwork}, then {@code Link} and {@code Inbound}.
 */
@NullMarked
package io.cairn.networkgrpc;

import org.jspecify.annotations.NullMarked;
