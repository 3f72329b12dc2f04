// SPDX-License-Identifier: Apache-2.0
/**
 * Implements etcd's gRPC services on top of a store, and accepts client connections.
 *
 * <p>A call runs on the event loop of its connection: it is decoded there, passed to the store, and
 * its response is written there. The store completes requests on its own lanes. The results are
 * queued for the loop, which is woken once per batch ({@link io.cairn.apigrpc.call.LoopQueue}).
 * Nothing here blocks, and all validation is left to the store.
 *
 * <p>This package must never depend on a kernel, a storage engine or a consensus engine. Only
 * {@link io.cairn.apigrpc.call.StatusMapping} knows error messages and codes.
 *
 * <p>This package has the listeners and connections. Its subpackages are {@code call} (the
 * lifecycle of one call), {@code service} (the API methods), {@code wire} (message encoding),
 * {@code memory} (limits), and {@code metrics} (counters).
 *
 * <p>Start reading at {@link io.cairn.apigrpc.GrpcTransport}, then {@link
 * io.cairn.apigrpc.GrpcConnection} and {@link io.cairn.apigrpc.service.UnaryCall} for the path of
 * one request.
 */
@NullMarked
package io.cairn.apigrpc;

import org.jspecify.annotations.NullMarked;
