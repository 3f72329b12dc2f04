// SPDX-License-Identifier: Apache-2.0
/**
 * One gRPC call on an event loop: its headers, messages, deadline and status. This package knows no
 * method of the API. Start reading at {@link io.cairn.apigrpc.call.EventLoopCall}.
 */
@NullMarked
package io.cairn.apigrpc.call;

import org.jspecify.annotations.NullMarked;
