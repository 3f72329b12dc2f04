// SPDX-License-Identifier: Apache-2.0
/**
 * Recipes for coordinating processes: a leader's task, a work queue, a semaphore, a read-write
 * lock, a barrier, a counter, a transaction that repeats itself, and a live configuration.
 *
 * <p>Start reading at {@link io.cairn.client.recipes.LeaderTask}. The recipes know only the public
 * API of {@link io.cairn.client.CairnClient}, so they work on etcd and in a namespace too. Those
 * that wait for a turn are made of {@link io.cairn.client.Contender}.
 */
@NullMarked
package io.cairn.client.recipes;

import org.jspecify.annotations.NullMarked;
