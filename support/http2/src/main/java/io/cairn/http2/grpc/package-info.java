// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC framing on an HTTP/2 stream: headers and length-prefixed messages.
 *
 * <p>This package must never depend on a service or look inside a message. Start reading at {@link
 * io.cairn.http2.grpc.MessageBuffer}.
 */
@NullMarked
package io.cairn.http2.grpc;

import org.jspecify.annotations.NullMarked;
