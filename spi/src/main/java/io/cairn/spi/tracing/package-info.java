// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of tracing: spans of a request on all members that work on it.
 *
 * <p>The transport starts a span from the headers of a call, and makes it the thread's current span
 * while calling the store. The kernel adds events to the span, and passes the context to the leader
 * with a forwarded request. Neither of them knows where spans are sent.
 *
 * <p>A server without tracing has {@link io.cairn.spi.tracing.RequestTracer#OFF}; then nothing is
 * looked up or allocated for a request.
 */
@NullMarked
package io.cairn.spi.tracing;

import org.jspecify.annotations.NullMarked;
