// SPDX-License-Identifier: Apache-2.0
/**
 * Request tracing with OpenTelemetry, enabled by {@code --enable-distributed-tracing}.
 *
 * <p>Neither this package nor OpenTelemetry's SDK is loaded without that option. Start at {@link
 * io.cairn.server.tracing.OpenTelemetryTracer}.
 */
@NullMarked
package io.cairn.server.tracing;

import org.jspecify.annotations.NullMarked;
