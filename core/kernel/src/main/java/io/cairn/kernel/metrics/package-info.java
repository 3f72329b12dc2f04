// SPDX-License-Identifier: Apache-2.0
/**
 * Counters and histograms of the state machine and the services, under etcd's names. Start reading
 * at {@code OperationKind}.
 */
@NullMarked
package io.cairn.kernel.metrics;

import org.jspecify.annotations.NullMarked;
