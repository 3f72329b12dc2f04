// SPDX-License-Identifier: Apache-2.0
/**
 * Hand-written protobuf encoding for the messages of the request path. Requests are decoded
 * directly into the store's request types, without generated classes. Responses are the store's own
 * slices with a few bytes of framing around them.
 *
 * <p>This package must never depend on calls, statuses or threads. It checks only the encoding of a
 * request, not its meaning, and accepts exactly the input that the generated classes accept.
 *
 * <p>Start reading at {@link io.cairn.internal.KvRequests} and {@link io.cairn.apigrpc.wire.Reply}.
 */
@NullMarked
package io.cairn.apigrpc.wire;

import org.jspecify.annotations.NullMarked;
