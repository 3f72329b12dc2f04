// SPDX-License-Identifier: Apache-2.0
/**
 * Runs gRPC calls on an event loop, and handles their headers, messages, deadlines and statuses.
 * This package does not depend on any particular API method. Start reading at {@link
 * io.cairn.apigrpc.call.EventLoopCall}.
 */
@NullMarked
package io.cairn.apigrpc.call;

import org.jspecify.annotations.NullMarked;
