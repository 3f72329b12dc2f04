// SPDX-License-Identifier: Apache-2.0
/**
 * The server's side of HTTP/2 (RFC 9113) and of its header compression (RFC 7541), as far as gRPC
 * uses them: no push, no priorities, no trailers of requests. {@code
 * docs/decisions/013-clients-are-served-by-an-http2-server-of-our-own.md} says why it exists.
 *
 * <p>It must never know gRPC's messages or the store. Everything runs on the event loop of the
 * connection.
 *
 * <p>Start reading at {@link io.cairn.apigrpc.http2.Http2Connection}, then {@link
 * io.cairn.apigrpc.http2.Http2Stream}.
 */
@NullMarked
package io.cairn.apigrpc.http2;

import org.jspecify.annotations.NullMarked;
