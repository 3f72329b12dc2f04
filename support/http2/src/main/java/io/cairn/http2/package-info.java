// SPDX-License-Identifier: Apache-2.0
/**
 * The connections and streams of HTTP/2 (RFC 9113) and its header compression (RFC 7541), as far as
 * gRPC uses them: no push, no priorities, no request trailers. A server accepts any number of
 * streams; a client opens one. {@code docs/decisions/013-http2-is-our-own.md} explains why Cairn
 * has its own implementation.
 *
 * <p>This package must never know what the streams carry. Everything runs on the event loop of the
 * connection.
 *
 * <p>Start reading at {@link io.cairn.http2.Http2Handler}, then {@link
 * io.cairn.http2.Http2Connection} and {@link io.cairn.http2.Http2Stream}.
 */
@NullMarked
package io.cairn.http2;

import org.jspecify.annotations.NullMarked;
