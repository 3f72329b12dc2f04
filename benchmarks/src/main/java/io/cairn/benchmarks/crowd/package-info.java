// SPDX-License-Identifier: Apache-2.0
/** The Java clients of {@code benchmarks/clusters/outages --crowd}. Start at {@code Agent}. */
@NullMarked
package io.cairn.benchmarks.crowd;

import org.jspecify.annotations.NullMarked;
