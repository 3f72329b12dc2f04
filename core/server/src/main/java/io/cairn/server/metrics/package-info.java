// SPDX-License-Identifier: Apache-2.0
/**
 * Metrics of the process and the engines, and their export to the OpenTelemetry SDK of an embedding
 * program. Start reading at {@code ServerMetrics}.
 */
@NullMarked
package io.cairn.server.metrics;

import org.jspecify.annotations.NullMarked;
