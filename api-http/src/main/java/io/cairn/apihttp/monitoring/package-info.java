// SPDX-License-Identifier: Apache-2.0
/**
 * Endpoints for probes, Prometheus and tools: health checks, metrics, versions, members and the log
 * level. Start reading at {@code HealthEndpoints}.
 */
@NullMarked
package io.cairn.apihttp.monitoring;

import org.jspecify.annotations.NullMarked;
