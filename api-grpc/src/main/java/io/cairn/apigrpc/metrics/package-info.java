// SPDX-License-Identifier: Apache-2.0
/**
 * Counts calls, messages and watch events under the metric names of etcd. This package never
 * affects a call. Start reading at {@link io.cairn.apigrpc.metrics.CallMetrics}.
 */
@NullMarked
package io.cairn.apigrpc.metrics;

import org.jspecify.annotations.NullMarked;
