// SPDX-License-Identifier: Apache-2.0
/**
 * Two programs: {@link io.cairn.benchmarks.Load} generates load on any endpoint of etcd's API.
 * {@link io.cairn.benchmarks.Comparison} starts Cairn and etcd in turn, puts each under load, and
 * prints ratios. This package treats servers as programs with flags and endpoints, and never uses
 * their classes. The load generator itself is the package {@code load}. Start reading at {@link
 * io.cairn.benchmarks.Comparison}.
 */
@NullMarked
package io.cairn.benchmarks;

import org.jspecify.annotations.NullMarked;
