// SPDX-License-Identifier: Apache-2.0
/**
 * The Java side of {@code benchmarks/compare-recipes}. Start reading at {@code RecipeComparison}.
 */
@NullMarked
package io.cairn.benchmarks.recipes;

import org.jspecify.annotations.NullMarked;
