// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the store over HTTP/1.1 and HTTP/2, on the same addresses as gRPC. The API consists of
 * etcd's JSON gateway, health checks and the endpoints that tools use.
 *
 * <p>{@code connection} reads requests and passes them to the router in {@code exchange}. The
 * endpoints are in {@code gateway}, {@code keys}, {@code monitoring} and {@code console}, and do
 * not know the version of HTTP.
 *
 * <p>This package leaves decisions to the store wherever possible. Start reading at {@code
 * HttpApi}.
 */
@NullMarked
package io.cairn.apihttp;

import org.jspecify.annotations.NullMarked;
