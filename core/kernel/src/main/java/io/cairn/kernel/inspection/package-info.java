// SPDX-License-Identifier: Apache-2.0
/**
 * What the key index tells an operator: the size of each prefix, and when its keys were changed.
 *
 * <p>This package reads no value and checks no permission. Start at {@link
 * io.cairn.kernel.inspection.FootprintReader}.
 */
@NullMarked
package io.cairn.kernel.inspection;

import org.jspecify.annotations.NullMarked;
