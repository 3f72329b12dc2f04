// SPDX-License-Identifier: Apache-2.0
/**
 * The store over HTTP/1.1 and HTTP/2: etcd's JSON gateway, health checks and the endpoints that
 * tools use, on the addresses of the gRPC transport.
 *
 * <p>{@code HttpConnectionHandler} serves a connection of HTTP/1.1, and {@code Http2Request} a
 * stream of HTTP/2. Both pass requests to {@code HttpRouter}, whose endpoints know neither version.
 * {@code GatewayCall} is the endpoint for the routes of the API, and runs the same calls that gRPC
 * clients make. The routes come from the annotations in the {@code .proto} files.
 *
 * <p>This package leaves every decision to the store that the store can make. Start reading at
 * {@code HttpApi}.
 */
@NullMarked
package io.cairn.apihttp;

import org.jspecify.annotations.NullMarked;
