// SPDX-License-Identifier: Apache-2.0
/**
 * The published metrics of a server, as Prometheus and OpenTelemetry read them. Start reading at
 * {@code ClusterMetricsTest}.
 */
@NullMarked
package io.cairn.endtoend.monitoring;

import org.jspecify.annotations.NullMarked;
