// SPDX-License-Identifier: Apache-2.0
/**
 * How gRPC uses a stream of HTTP/2: its headers, and the prefixes of its messages.
 *
 * <p>This package must never depend on a service or look inside a message. Start reading at {@link
 * io.cairn.http2.grpc.MessageBuffer}.
 */
@NullMarked
package io.cairn.http2.grpc;

import org.jspecify.annotations.NullMarked;
