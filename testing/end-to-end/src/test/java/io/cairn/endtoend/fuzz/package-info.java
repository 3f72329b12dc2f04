// SPDX-License-Identifier: Apache-2.0
/**
 * Coverage-guided fuzzing of Cairn's parsers with Jazzer. Most parsers are package-private, so each
 * target is among the tests of its parser's module and knows nothing of Jazzer. {@link
 * io.cairn.endtoend.fuzz.FuzzIT} lists and runs the targets.
 */
@NullMarked
package io.cairn.endtoend.fuzz;

import org.jspecify.annotations.NullMarked;
