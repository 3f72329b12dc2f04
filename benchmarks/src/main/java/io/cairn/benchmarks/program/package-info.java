// SPDX-License-Identifier: Apache-2.0
/**
 * The code that the module's programs share: option handling and JSON output. This package knows
 * nothing about measuring. Start reading at {@link io.cairn.benchmarks.program.Program}.
 */
@NullMarked
package io.cairn.benchmarks.program;

import org.jspecify.annotations.NullMarked;
