// SPDX-License-Identifier: Apache-2.0
/**
 * Searches for histories of operations in which a storage backend breaks its contract.
 *
 * <p>A history is a list of {@link io.cairn.conformancetests.explore.Step} values. {@code Swarm}
 * draws one, and {@code Execution} runs it on an engine and on a model. {@code DiskTrials} repeats
 * that under power cuts and disk errors. {@code Shrinker} reduces a history that fails, and {@code
 * JavaSource} prints it as a test. Any step may be left out of a history, and the rest stays valid.
 *
 * <p>This package knows no backend and no test framework. Start reading at {@link
 * io.cairn.conformancetests.explore.Explorer}.
 */
@NullMarked
package io.cairn.conformancetests.explore;

import org.jspecify.annotations.NullMarked;
