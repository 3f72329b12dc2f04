// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of routes: HTTP endpoints and unary gRPC methods that a plugin adds to the client
 * port. Start with {@link io.cairn.spi.route.Route}.
 *
 * <h2>Rules for a plugin</h2>
 *
 * <ul>
 *   <li>R1 No two routes have the same {@linkplain io.cairn.spi.route.Route#name name}.
 *   <li>R2 Whatever the input, a handler returns a response or throws a {@link
 *       io.cairn.spi.store.StoreException}: one from the store, or its own {@link
 *       io.cairn.spi.store.Refusal}.
 *   <li>R3 A handler calls the store as the caller of its context, so that the client's permissions
 *       and memory limit apply. A handler for {@code GET} writes nothing.
 * </ul>
 *
 * <p>{@code RouteConformance} of {@code cairn-conformance-tests} tests these rules.
 *
 * <h2>Rules for the server</h2>
 *
 * <ul>
 *   <li>R4 A plugin's HTTP routes lie below {@code /plugins/<name>}. No route replaces a part of
 *       the server's own API.
 *   <li>R5 While authentication is enabled, a handler runs only for a client that has logged in.
 *       TLS, allowed origins, interceptors and the limits on request size and memory apply as to
 *       other requests.
 *   <li>R6 Handlers run concurrently, on worker threads that serve only their plugin, and may
 *       block. If a handler throws or exceeds its timeout, that request fails and the member
 *       continues.
 * </ul>
 */
@NullMarked
package io.cairn.spi.route;

import org.jspecify.annotations.NullMarked;
