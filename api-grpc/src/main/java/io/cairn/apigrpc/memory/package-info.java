// SPDX-License-Identifier: Apache-2.0
/**
 * The limits on the memory of requests, responses and watch events in flight. This package knows
 * nothing of connections or methods. Start reading at {@link
 * io.cairn.apigrpc.memory.ResponseMemoryLimiter}.
 */
@NullMarked
package io.cairn.apigrpc.memory;

import org.jspecify.annotations.NullMarked;
