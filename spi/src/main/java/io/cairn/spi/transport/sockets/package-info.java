// SPDX-License-Identifier: Apache-2.0
/**
 * A ready-made transport for protocols in which each request gets one response. A plugin supplies
 * only the code that reads a request and writes its response. Start with {@link
 * io.cairn.spi.transport.sockets.SocketTransport}.
 */
@NullMarked
package io.cairn.spi.transport.sockets;

import org.jspecify.annotations.NullMarked;
