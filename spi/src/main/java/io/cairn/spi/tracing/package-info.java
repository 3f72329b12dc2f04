// SPDX-License-Identifier: Apache-2.0
/**
 * The tracing contract. A traced request has spans on every member that works on it.
 *
 * <p>The transport starts a span from the headers of a call, and makes it the thread's current span
 * while calling the store. The kernel adds events to the span, and includes the trace context when
 * it forwards a request to the leader. Neither the transport nor the kernel knows where spans are
 * sent.
 *
 * <p>A server without tracing has {@link io.cairn.spi.tracing.RequestTracer#OFF}; then nothing is
 * looked up or allocated for a request.
 */
@NullMarked
package io.cairn.spi.tracing;

import org.jspecify.annotations.NullMarked;
