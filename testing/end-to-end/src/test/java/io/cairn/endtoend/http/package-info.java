// SPDX-License-Identifier: Apache-2.0
/**
 * The server's responses to clients without gRPC, such as curl, probes and browsers.
 *
 * <p>{@code HttpServer} starts a server and sends requests. Start reading at {@code GatewayTest}.
 */
@NullMarked
package io.cairn.endtoend.http;

import org.jspecify.annotations.NullMarked;
