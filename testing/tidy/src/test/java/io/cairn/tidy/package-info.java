// SPDX-License-Identifier: Apache-2.0
/**
 * Rules for the whole source tree: the boundaries between the parts and the form of the text.
 *
 * <p>Each rule is shown to detect violations. Each class below {@code planted} breaks the
 * architecture rules in one way, and names the broken rules with {@link io.cairn.tidy.Breaks}. The
 * rules for text are run on small trees that the tests write. This package checks how the product's
 * parts depend on each other, not what they do.
 *
 * <p>Start reading at {@link io.cairn.tidy.ArchitectureTest}, which lists the rules.
 */
@NullMarked
package io.cairn.tidy;

import org.jspecify.annotations.NullMarked;
