// SPDX-License-Identifier: Apache-2.0
/**
 * The workload that runs while the Maven plugin records a distribution's start-up cache.
 *
 * <p>Start with {@link io.cairn.training.Training}. It uses only the public interface of the
 * server, and the server never refers to this package.
 */
@org.jspecify.annotations.NullMarked
package io.cairn.training;
